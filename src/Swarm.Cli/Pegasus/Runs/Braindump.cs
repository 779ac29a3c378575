using System.Globalization;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>The description of a planned workflow. Pegasus' API refuses any key that it does not know.</summary>
internal static class Braindump
{
    internal const string FileName = "braindump.yml";

    /// <summary>The version of Pegasus whose commands Swarm provides.</summary>
    internal const string PegasusVersion = "5.1.2";

    /// <summary>A time as Pegasus writes it, such as <c>20260131T093000+0100</c>.</summary>
    internal static string Timestamp(TimeProvider time) => time.GetLocalNow()
        .ToString("yyyyMMdd'T'HHmmsszzz", CultureInfo.InvariantCulture).Replace(":", "", StringComparison.Ordinal);

    /// <summary>The entries that do not depend on the planner's command line.</summary>
    internal static Dictionary<string, string> Of(SubmitFolder folder, RunState state, CommandContext context) => new()
    {
        ["user"] = Environment.UserName,
        ["submit_hostname"] = Environment.MachineName,
        ["root_wf_uuid"] = $"{state.Uuid}",
        ["wf_uuid"] = $"{state.Uuid}",
        ["dax_index"] = "0",
        ["pegasus_wf_name"] = state.Name,
        ["timestamp"] = Timestamp(context.Time),
        ["submit_dir"] = folder.Path,
        ["planner"] = Path.Join(context.Variable("PEGASUS_BIN_DIR"), "pegasus-plan"),
        ["planner_version"] = PegasusVersion,
        ["rundir"] = Path.GetFileName(folder.Path),
        ["bindir"] = context.Variable("PEGASUS_BIN_DIR") ?? "",
        ["vogroup"] = "pegasus",
        ["dag"] = state.Name + ".dag",
        ["type"] = "dag",
    };

    internal static void Write(SubmitFolder folder, IReadOnlyDictionary<string, string> entries) =>
        SubmitFolder.Replace(
            folder.In(FileName), string.Concat(entries.Select(one => $"{one.Key}: {SubmitFolder.Quote(one.Value)}\n")));
}
