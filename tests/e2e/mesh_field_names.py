"""Lists the fields of config entries and proxy registrations by reading the
tables from which praetor decodes them."""

import re

from packages import SOURCES

MODEL = SOURCES / "protocol" / "model" / "mesh"
RECORDS = SOURCES / "http" / "records"


def source_of(*paths):
    return re.sub("//.*", "", "".join(path.read_text() for path in paths))


def block_after(text, start):
    """The text from `start` to the next brace at the beginning of a line."""
    return text.split(start, 1)[1].split("\n}", 1)[0]


def read_descriptions():
    """Maps each struct with a `describe` function to {field: C++ type}."""
    text = source_of(*MODEL.rglob("*.hpp"), *MODEL.parent.glob("stored_*.hpp"),
                     MODEL.parent / "records.hpp")
    structs = {}
    for name, bound, body in re.findall(
            r"is_a<(\w+)> T>\nvoid describe\(V& v, T& x\) {"
            r"\s*auto& \[(.*?)\](.*?)\n}", text, re.DOTALL):
        members = block_after(text, f"struct {name} {{").split(";")
        types = dict(zip(re.findall(r"\w+", bound), (
            re.sub(r"\w+( =.*|{})?$", "", member) for member in members),
            strict=False))
        structs[name] = {
            field: types.get(member, "") for field, member in re.findall(
                r'field\((?:v,)?\s*"(\w+)",\s*(\w*)', body)}
    return structs


def leaves(structs, path, cpp_type):
    inner = [word for word in re.findall(r"\w+", cpp_type) if word in structs]
    if not inner:
        yield path
        return
    path += "[]" * ("vector<" in cpp_type) + "{}" * ("map<" in cpp_type)
    for field, field_type in structs[inner[0]].items():
        yield from leaves(structs, f"{path}.{field}", field_type)


def entry_fields(structs):
    text = source_of(MODEL / "config_entry.hpp")
    kinds = re.findall('"(.*?)"', block_after(text, "entry_kind_names[] ="))
    bodies = re.search(r"entry_body =\s*std::variant<(.*?)>", text, re.DOTALL)
    for kind, body in zip(kinds, bodies[1].split(","), strict=True):
        yield from leaves(structs, kind, body)


def intention_fields(structs):
    text = source_of(RECORDS / "entries" / "service_intentions.cpp")
    types = {"Sources": "vector<source_input>", "JWT": "jwt_requirement",
             "Permissions": "vector<intention_permission>"}
    for name, start in (("source_input", "void describe("),
                        ("intentions", " read_sources(")):
        structs[name] = {field: types.get(field, "") for field in re.findall(
            r'(?:field|unsupported)\("(\w+)"', block_after(text, start))}
    return leaves(structs, "service-intentions", "intentions")


def registration_fields(structs):
    text = source_of(RECORDS / "definitions" / "definition_fields.cpp")
    keys = source_of(RECORDS / "entries" / "config_keys.hpp")
    for owner in "proxy", "upstream":
        structs[f"{owner}_keys"] = dict.fromkeys(re.findall(
            '"(.*?)"', block_after(keys, f"{owner}_config_keys[]")), "")
    for name, body in re.findall(r"field_list (\w+)_fields(.*?)\n}", text,
                                 re.DOTALL):
        fields = structs[f"{name}_block"] = {}
        for field, target in re.findall(r'{"\w*",\s*"(\w+)",\s*(\w*)', body):
            fields[field] = {
                "stored": structs["proxy_extras"].get(field, ""),
                "free_form_object": f"{name}_keys",
            }.get(target, re.sub(r"(\w+)_list", r"vector<\1_block>", target))
    yield from leaves(structs, "registration.Proxy", "proxy_block")
    yield from leaves(structs, "registration.Weights", "weights_block")


def all_fields():
    structs = read_descriptions()
    return [*entry_fields(structs), *intention_fields(structs),
            *registration_fields(structs)]


if __name__ == "__main__":
    print("\n".join(all_fields()))
