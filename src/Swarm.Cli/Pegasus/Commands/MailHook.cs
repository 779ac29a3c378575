namespace Swarm.Cli.Pegasus.Commands;

/// <summary>The hook that mails an event. It travels with a campaign, so it needs only a shell and sendmail.</summary>
internal static class MailHook
{
    internal const string Script = """
        usage() {
          echo "Usage: email [--to ADDRESS]... [--from ADDRESS] [--report none|pegasus-(status|analyzer|statistics)]"
          exit "$1"
        }
        to= from= report=pegasus-status
        while [ $# -gt 0 ]; do
          case $1 in
            -h|--help) usage 0 ;;
            --*=*) option=${1%%=*} value=${1#*=} ;;
            -[tfr]?*) value=${1#-?}; option=${1%"$value"} ;;
            *) [ $# -gt 1 ] || usage 2 >&2; option=$1 value=$2; shift ;;
          esac
          shift
          case $option in
            -t|--to) to=${to:+$to, }$value ;;
            -f|--from) from=$value ;;
            -r|--report) report=$value ;;
            *) usage 2 >&2 ;;
          esac
        done
        case $report in
          none) verb= ;;
          pegasus-analyzer) verb=analyze ;;
          pegasus-statistics) verb=stats ;;
          *) verb=show ;;
        esac

        job=$PEGASUS_JOBID
        [ "$job" != "$PEGASUS_WF_UUID" ] || job=
        PATH=$PATH:/usr/sbin
        if ! command -v sendmail >/dev/null; then
          echo "$(uname -n) has no sendmail; set the property swarm.site.local to an agent that has it" >&2
          exit 1
        fi
        {
          [ -z "$from" ] || printf 'From: %s\n' "$from"
          printf '%s\n' "To: ${to:-$(id -un)}" \
            "Subject: Workflow $SWARM_HOOK_CAMPAIGN${job:+, job $job}: $PEGASUS_EVENT" "" \
            "Campaign: $SWARM_CAMPAIGN" "Event: $PEGASUS_EVENT"
          [ -z "$SWARM_HOOK_ACTIVITY" ] || printf 'Job: %s\n' "$SWARM_HOOK_ACTIVITY"
          [ -z "$verb" ] || printf 'For the report, run %s, or: swarm campaign %s\n' "$report" "$verb $SWARM_CAMPAIGN"
        } | sendmail -i -t
        """;
}
