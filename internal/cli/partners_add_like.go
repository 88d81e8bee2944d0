package cli

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

// knownSupplier is the partner that --like names. It is zero without that flag.
type knownSupplier struct {
	settings   []partners.Setting
	transports transports
	hasAS2URL  bool
}

func (a *app) readKnownSupplier(gw *client.Client, id string) (k knownSupplier, err error) {
	var detail api.PartnerDetail
	if _, err := gw.Call(a.ctx, http.MethodGet, api.Path("partners", id), nil, nil, &detail); err != nil {
		return k, fmt.Errorf("--like %s: %w", id, err)
	}
	var spec partners.PartnerSpec
	if err := json.Unmarshal(detail.Configuration, &spec); err != nil {
		return k, fmt.Errorf("read the settings of partner %s: %w", id, err)
	}
	k.transports = transports{len(spec.AS2.Names) > 0, spec.AS4.Profile != partners.AS4None}
	k.hasAS2URL = spec.AS2.Send.URL != partners.Defaults().AS2.Send.URL
	k.settings, err = spec.SupplierSettings()
	return k, err
}
