using Swarm.Model;
using Swarm.Plugins.Python;

namespace Swarm.Plugins.Engines;

/// <summary>Starts swarm_cwltool.py with the Python of the cwltool on PATH, which may be that of a container.</summary>
internal static class CwlLauncher
{
    // The working directory leaves sys.path, so that an input cannot shadow a module.
    private const string Boot = "import sys; sys.path[:] = filter(None, sys.path); exec(sys.argv.pop(1))";

    // A site's wrapper script is run as it is, without --parallel: one step at a time fits any activity.
    private const string Script = """
        boot=$1 source=$2; shift 2
        tool=$(command -v cwltool) || { echo 'there is no cwltool on PATH; install it' >&2; exit 127; }
        read -r first <"$tool"
        case $first in '#!'*) ;; *) exec "$tool" "$@" ;; esac
        while read -r line; do
          case $line in 'from cwltool.main import '*) is_standard=yes ;; esac
        done <"$tool"
        case $is_standard$first in
          yes*python*) exec ${first#??} -c "$boot" "$source" "$@" ;;
          # For a long path or one with spaces, pip writes a shell script.
          yes*) [ -x "${tool%/*}/python3" ] && exec "${tool%/*}/python3" -c "$boot" "$source" "$@" ;;
        esac
        exec "$tool" "$@"
        """;

    /// <summary>The command that takes cwltool's arguments.</summary>
    internal static string[] Command(ActivitySpec activity)
    {
        string summary = EngineProjects.IsProject(activity)
            ? $"export SWARM_CWL_SUMMARY={EngineProjects.SummaryFile}\n" : "";
        return ["/bin/sh", "-c", summary + Script, "cwltool", Boot, EmbeddedScript.Read("swarm_cwltool.py")];
    }
}
