package gateway_test

import ()
