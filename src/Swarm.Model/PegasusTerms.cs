using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>Rewrites advice that names calls of the SDK, for the author of a Pegasus workflow.</summary>
internal static partial class PegasusTerms
{
    /// <summary>The property that lists what a generated sub-workflow may read.</summary>
    internal const string GeneratedReads = "swarm.generated.reads";

    /// <summary>The variable that names the site of a job.</summary>
    internal const string SiteVariable = "PEGASUS_SITE";

    /// <summary>The metadata that marks a campaign as an imported Pegasus workflow.</summary>
    internal static KeyValuePair<string, string> Mark => new("imported-from", "pegasus");

    internal static bool ApplyTo(CampaignGraph graph) => graph.Settings.Metadata.Contains(Mark);

    /// <summary>A message in the terms of its campaign's author.</summary>
    internal static string For(CampaignGraph graph, string text) => ApplyTo(graph) ? Translate(text) : text;

    /// <summary>What follows the message that no agent has the plugin of a batch site's job; otherwise empty.</summary>
    internal static string RemedyForPlugin(CampaignGraph graph, ActivitySpec job) =>
        !ApplyTo(graph) || !BatchSystems.Include(job.Plugin) ? ""
            : "; to let agents run the site's jobs themselves, "
                + (job.Environment.TryGetValue(SiteVariable, out string? site)
                    ? $"add 'swarm.plugin.{Printable.Of(site, 60)} = shell' to ~/.pegasusrc"
                    : $"change '{job.Plugin}' to 'shell' in the site's swarm.plugin property")
                + " and plan again";

    /// <summary>The variable that names a job's site, for an activity that works on its behalf.</summary>
    internal static IReadOnlyDictionary<string, string> SiteOf(ActivitySpec job) =>
        job.Environment.Where(one => one.Key == SiteVariable).ToDictionary();

    internal static string Translate(string text) => SdkCall().Replace(
        DataBounds().Replace(
            WithoutCounterpart().Replace(text, ""), $"add its folder to the property {GeneratedReads} and plan again"),
        call => TermFor(call.Groups[1].Value, call.Groups[2].Value) is { } term
            ? (call.Groups[3].Success ? term + ", " : term) : call.Value);

    private static string? TermFor(string call, string arguments) => call switch
    {
        "Reads" => "add_inputs()",
        "Writes" or "WritesMatching" => "add_outputs()",
        "MayWrite" => "'optional: true'",
        "Writable" => "--as-pegasus",
        "After" => "add_dependency()",
        "As" => "its lfn",
        "Stdout" => "set_stdout()",
        "Stderr" => "set_stderr()",
        "Checkpoint" => "add_checkpoint()",
        "Env" => $"the env profile {arguments.Split(',')[0]}",
        "Retry" => "the profile dagman.retry",
        "Limit" => "dagman.CATEGORY.maxjobs",
        "FailsOn" => "pegasus.exitcode.failuremsg",
        "On" => "site",
        "By" => $"the property swarm.plugin.SITE={arguments.Trim('"')}",
        "StayAtSite" => "--site",
        "Container" => $"image: {arguments}",
        "With" when arguments.Split(", ", 2) is ["\"flags\"", var flags] => $"pegasus.glite.arguments={flags}",
        "Needs" when arguments.Contains(':', StringComparison.Ordinal) => Resource().Replace(
            arguments, one => $"pegasus.{one.Groups[1]}{(one.Groups[2].Length > 0 ? "=" + one.Groups[2] : "")}")
            .Replace("iB", "B", StringComparison.Ordinal),
        "Needs" => "resource profiles",
        "Within" => "pegasus.maxwalltime" + (Duration().Match(arguments) is { Success: true, Groups: var time }
            ? $"={Minutes(long.Parse(time[2].Value, CultureInfo.InvariantCulture), time[1].Value)}" : ""),
        _ => null,
    };

    private static long Minutes(long count, string unit) => unit == "Minutes" ? count : (count + 59) / 60;

    // The clauses about what no profile or property can do.
    [GeneratedRegex(
        """(?<=\.Writable\(\)), as in \.Reads\("reads\.gz"\.Writable\(\)\)"""
        + @"|, which \.ReadOnly\(\) can avoid|; \.WaitsUpTo\(…\) allows a longer wait"
        + @"|, or override it in a profile \(--profile\)|(?<=does not exist; )\.Reads\(\.\.\.\) it, or ")]
    private static partial Regex WithoutCounterpart();

    [GeneratedRegex("add it or its folder to Data in the bounds of '[^']*'")]
    private static partial Regex DataBounds();

    [GeneratedRegex("""(\w+): "?…?([\w.]*)["]?""")]
    private static partial Regex Resource();

    [GeneratedRegex(@"From(Minutes|Seconds)\(([0-9]{1,15})\)")]
    private static partial Regex Duration();

    // The last group matches if another call is chained to this one.
    [GeneratedRegex(@"(?<=^|[ )])\.([A-Z]\w+)\(((?>[^()]+|\([^()]*\))*)\)(?:(?=(\.[A-Z]))|)")]
    private static partial Regex SdkCall();
}
