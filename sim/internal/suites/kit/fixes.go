package kit

import (
	"fmt"
	"time"
)

// fixes has the printed fixes of the defects that cure others. The change fix=DEFECT applies one to a lock that
// keeps its mistakes. Each does only what its text says.
var fixes = map[string][]func(*mutex){
	"check-then-delete":    {usesNewTokens, releasesByScript},
	"enters-without-grant": {entersOnlyWithGrant},
	"late-grant-trusted":   {countsFromTry},
	"loss-not-reported":    {signalsLoss, renewsByScript, stopsByTimer},
	"no-deadline":          {stopsByTimer},
	"no-expiry":            {takesByScript},
	"no-renewal":           {keepsRenewing, renewsByScript, signalsLoss, stopsByTimer},
	"rare-renewal":         {keepsRenewing, signalsLoss, stopsByTimer},
	"renewal-stops":        {keepsRenewing, stopsByTimer},
	"renews-after-release": {stopsRenewalsAtRelease},
	"shared-token":         {usesNewTokens},
	"silent-cap":           {signalsLoss, renewsByScript, stopsByTimer},
	"unchecked-release":    {usesNewTokens, releasesByScript},
	"unchecked-renewal":    {renewsByScript},
}

func usesNewTokens(m *mutex) {
	m.newToken = func() string { return fmt.Sprint(m.Owner, "/", m.Jitter()) }
}

func takesByScript(m *mutex) { m.take = m.script(when(m.layout.available(), m.layout.put+luaExpire)) }

func renewsByScript(m *mutex) { m.extend = m.script(when(m.layout.mine, luaExpire)) }

func releasesByScript(m *mutex) { m.free = m.script(when(m.layout.mine, luaDelete)) }

func entersOnlyWithGrant(m *mutex) { m.Lock, m.take = m.lock, both(m.take, m.owns) }

func stopsRenewalsAtRelease(m *mutex) { m.Unlock = m.unlock }

func keepsRenewing(m *mutex) { m.every, m.renewalFailed = m.Lease/3, func(*hold) {} }

func signalsLoss(m *mutex) { m.Lost = func() <-chan struct{} { return m.hold.lease.Done() } }

func countsFromTry(m *mutex) { m.grantedAt = func(sent time.Time) time.Time { return sent } }

func stopsByTimer(m *mutex) {
	countsFromTry(m)
	m.margin, m.renewedAt = m.Lease/10, m.grantedAt
}
