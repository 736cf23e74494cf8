// This file keeps the histories out of the download of simrun's module.
module histories
