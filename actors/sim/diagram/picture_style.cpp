#include "actors/sim/diagram/picture_style.hpp"

namespace praetor::actors::sim {
namespace {

// A selector, the property to colour, and its colour on light and dark ground.
// Plain rules without variables, which some renderers do not know.
struct colour {
  std::string_view selector;
  std::string_view property;
  std::string_view light;
  std::string_view dark;
};

constexpr colour colours[] = {
    {".ground", "fill", "#ffffff", "#14171f"},
    {"text", "fill", "#1d222c", "#e6e9f0"},
    {"text", "stroke", "#ffffff", "#14171f"},
    {"text.faint", "fill", "#697080", "#8f98aa"},
    {".rule", "fill", "#e4e6eb", "#282d39"},
    {".fold", "fill", "#f1f2f5", "#1c202a"},
    {".leader", "fill", "#1f7a46", "#46b878"},
    {".follower,.ink", "fill", "#5c6475", "#8d97ab"},
    {".paused,.down,.candidate", "stroke", "#5c6475", "#8d97ab"},
    {".paused", "fill", "#ffffff", "#14171f"},
    {".vote", "stroke", "#b45309", "#f5a524"},
    {".append", "stroke", "#1f5fbf", "#6ba6f5"},
    {".snapshot", "stroke", "#7c2fbe", "#c08bf5"},
    {".forward", "stroke", "#5c6475", "#8d97ab"},
    {".heartbeat", "stroke", "#c3c8d2", "#3d4454"},
    {"text.f,text.failed,text.failure", "fill", "#b3261e", "#ff8a80"},
    {"rect.f.band", "fill", "#f6cfca", "#5a2a2c"},
    {"rect.f.moment,rect.failed", "fill", "#b3261e", "#ff8a80"},
    {"rect.done", "fill", "#1f5fbf", "#6ba6f5"},
    {"rect.open", "fill", "#697080", "#8f98aa"},
};

constexpr std::string_view shapes = R"(
text { font: 10px Helvetica, Arial, "Liberation Sans", sans-serif;
  paint-order: stroke; stroke-width: 2.5px; stroke-linejoin: round }
.title { font-size: 15px; font-weight: 600 }
.name { font-size: 12px; font-weight: 600 }
.strong { font-weight: 600 }
.failure { font-size: 11px }
.in { stroke-width: 0 }
.candidate { fill: url(#stripes); stroke-width: .7 }
.paused { stroke-width: 1 }
.down { fill: none; stroke-width: 1; stroke-dasharray: 1 4 }
.m { fill: none; stroke-width: 1 }
.vote { stroke-dasharray: 4 2 }
.forward { stroke-dasharray: 1 2 }
.snapshot { stroke-width: 2.5 }
.heartbeat { stroke-width: .7 }
)";

} // namespace

const std::string_view picture_patterns =
    "<defs><pattern id=\"stripes\" width=\"4\" height=\"4\" "
    "patternUnits=\"userSpaceOnUse\"><path class=\"candidate\" "
    "d=\"M0 4L4 0M-1 1L1 -1M3 5L5 3\"/></pattern></defs>\n";

std::string picture_style() {
  auto rules = [](auto shade) {
    std::string text;
    for (auto& one : colours) {
      text += std::string(one.selector) + " { ";
      text += std::string(one.property) + ": ";
      text += std::string(one.*shade) + " }\n";
    }
    return text;
  };
  return std::string(shapes) + rules(&colour::light) +
         "@media screen and (prefers-color-scheme: dark) {\n" +
         rules(&colour::dark) + "}\n";
}

const std::string_view page_head = R"(<style>
html { color-scheme: light dark }
body { margin: 0 auto; max-width: 1200px;
  font: 13px Helvetica, Arial, sans-serif }
form { padding: 8px 16px; display: flex; gap: 14px; flex-wrap: wrap }
input[type=search] { flex: 1; min-width: 12em }
svg { width: 100%; height: auto; display: block }
svg.no-votes .vote, svg.no-heartbeats .heartbeat, svg.no-appends .append,
svg.no-forwards .forward, svg.no-snapshots .snapshot, svg.no-faults .f,
svg.no-clients .c { display: none }
.other { opacity: .12 }
#hint { position: fixed; padding: 4px 8px; max-width: 40em; display: none;
  background: #1d222c; color: #fff; border-radius: 3px; pointer-events: none }
@media print { form { display: none } }
</style>
<form></form>
<div id="hint"></div>
)";

const std::string_view page_script = R"(<script>
const picture = document.querySelector("svg");
const hint = document.getElementById("hint");
const form = document.querySelector("form");

for (const kind of ["votes", "heartbeats", "appends", "snapshots", "forwards",
                    "faults", "clients"]) {
  const label = document.createElement("label");
  const box = document.createElement("input");
  box.type = "checkbox";
  box.checked = true;
  box.onchange = () => picture.classList.toggle("no-" + kind, !box.checked);
  label.append(box, " " + kind);
  form.append(label);
}

// The hints move from the titles, which browsers show late, to a box of ours.
const hints = new Map();
for (const title of picture.querySelectorAll("title")) {
  hints.set(title.parentNode, title.textContent);
  title.remove();
}
picture.onpointermove = (event) => {
  const text = hints.get(event.target);
  hint.style.display = text ? "block" : "none";
  hint.textContent = text || "";
  const x = Math.min(event.clientX + 12, innerWidth - hint.offsetWidth - 8);
  const below = event.clientY + 16 + hint.offsetHeight < innerHeight;
  hint.style.left = x + "px";
  hint.style.top = event.clientY +
    (below ? 16 : -8 - hint.offsetHeight) + "px";
};
picture.onpointerleave = () => { hint.style.display = "none"; };

const search = document.createElement("input");
search.type = "search";
search.placeholder = "Filter events";
search.oninput = () => {
  const wanted = search.value.toLowerCase();
  for (const [shape, text] of hints)
    if (shape.matches(".m, .f, .c"))
      shape.classList.toggle("other", !text.toLowerCase().includes(wanted));
};
form.append(search);
form.onsubmit = () => false;
</script>
)";

} // namespace praetor::actors::sim
