package clients

import (
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"testing"

	"github.com/hashicorp/consul/api"
)

// authorize signs in at ../oidc/provider.mjs, and returns its redirect's query.
func authorize(t *testing.T, authURL string) url.Values {
	jar, _ := cookiejar.New(nil)
	var query url.Values
	browser := http.Client{Jar: jar}
	browser.CheckRedirect = func(next *http.Request, _ []*http.Request) error {
		if query = next.URL.Query(); query.Has("state") {
			return http.ErrUseLastResponse
		}
		next.URL.RawQuery = "user=alice"
		return nil
	}
	response, err := browser.Get(authURL)
	ok(t, err)
	ok(t, response.Body.Close())
	return query
}

func addMethod(t *testing.T, name, kind string, config map[string]any) {
	acl := client(t).ACL()
	_, _, err := acl.AuthMethodCreate(
		&api.ACLAuthMethod{Name: name, Type: kind, Config: config}, nil)
	ok(t, err)
	_, _, err = acl.BindingRuleCreate(&api.ACLBindingRule{
		AuthMethod: name, BindType: "service", BindName: "${value.id}"}, nil)
	ok(t, err)
}

func TestOIDC(t *testing.T) {
	const redirect = "http://localhost:8550/oidc/callback"
	config := api.OIDCAuthMethodConfig{
		OIDCDiscoveryURL: os.Getenv("OIDC_ISSUER"),
		ClaimMappings:    map[string]string{"sub": "id"}}
	if config.OIDCDiscoveryURL == "" {
		t.Skip("run by oidc_clients_test.py")
	}
	addMethod(t, "jobs", "jwt", config.RenderToConfig())
	config.AllowedRedirectURIs = []string{redirect}
	acl := client(t).ACL()
	for _, name := range []string{"praetor", "post", "signed"} {
		config.OIDCClientID = name
		rendered := config.RenderToConfig()
		if name == "signed" {
			key := map[string]string{"PemKey": os.Getenv("OIDC_KEY")}
			rendered["OIDCClientAssertion"] = map[string]any{"PrivateKey": key}
		} else {
			rendered["OIDCClientSecret"] = "CLIENT_SECRET"
		}
		addMethod(t, name, "oidc", rendered)
		authURL, _, err := acl.OIDCAuthURL(&api.ACLOIDCAuthURLParams{
			AuthMethod: name, RedirectURI: redirect, ClientNonce: "n"}, nil)
		ok(t, err)
		query := authorize(t, authURL)
		token, _, err := acl.OIDCCallback(&api.ACLOIDCCallbackParams{
			AuthMethod: name, ClientNonce: "n",
			State: query.Get("state"), Code: query.Get("code")}, nil)
		ok(t, err)
		equal(t, "identity", token.ServiceIdentities[0].ServiceName, "alice")
	}
}
