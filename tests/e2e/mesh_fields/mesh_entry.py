"""The `mesh` and `exported-services` entries."""

from mesh_fields import Adds, Invalid, NotForEnvoy, Removes

NORMALIZATION = "mesh.HTTP.Incoming.RequestNormalization"


def tls_rows(tls, context):
    params = context + ",common_tls_context:{tls_params:{[^}]*"
    return [
        Adds(f"{tls}.TLSMinVersion", "TLSv1_3",
             params + "minimum_protocol_version:TLSv1_3"),
        Adds(f"{tls}.TLSMaxVersion", "TLSv1_2",
             params + "maximum_protocol_version:TLSv1_2"),
        Adds(f"{tls}.CipherSuites", ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"],
             params + "ECDHE-ECDSA-AES256-GCM-SHA384"),
        Adds(f"{tls}.ECDHCurves", ["P-384", "P-256"], params + "P-384"),
        Invalid(f"{tls}.TLSMinVersion", "TLS1.3", "no matching TLS version"),
        Invalid(f"{tls}.TLSMaxVersion", "TLSv1_2", "max version",
                given={f"{tls}.TLSMinVersion": "TLSv1_3"}),
        Invalid(f"{tls}.CipherSuites", ["RC4"]),
        Invalid(f"{tls}.ECDHCurves", ["P-1"])]


ROWS = [
    *tls_rows("mesh.TLS.Incoming", "DownstreamTlsContext"),
    *tls_rows("mesh.TLS.Outgoing", "UpstreamTlsContext"),
    Removes("mesh.HTTP.SanitizeXForwardedClientCert", True,
            "set_current_client_cert_details"),
    Removes(f"{NORMALIZATION}.InsecureDisablePathNormalization", True,
            "normalize_path:true"),
    Adds(f"{NORMALIZATION}.MergeSlashes", True, "merge_slashes:true"),
    Adds(f"{NORMALIZATION}.PathWithEscapedSlashesAction", "REJECT_REQUEST",
         "escaped_slashes_action:REJECT_REQUEST"),
    Adds(f"{NORMALIZATION}.HeadersWithUnderscoresAction", "DROP_HEADER",
         "underscores_action:DROP_HEADER"),
    Invalid(f"{NORMALIZATION}.PathWithEscapedSlashesAction", "reject"),
    Invalid(f"{NORMALIZATION}.HeadersWithUnderscoresAction", "drop"),
    Adds("mesh.ValidateClusters", True, "validate_clusters:true"),
    NotForEnvoy("exported-services.Services",
                "It grants access to peers, as peering_mesh_test.py checks."),
]
