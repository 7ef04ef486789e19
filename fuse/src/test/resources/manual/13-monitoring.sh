# shellcheck shell=bash
jpmxcfs mount
