using System.Text.RegularExpressions;
using Swarm.Analysis.Findings;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary>Rewrites the advice of an analysis for the author of a Pegasus workflow.</summary>
internal static partial class PegasusAdvice
{
    private static readonly Dictionary<string, string> s_terms = new()
    {
        ["Reads"] = "add_inputs()",
        ["Writes"] = "add_outputs()",
        ["MayWrite"] = "an optional output",
        ["Checkpoint"] = "add_checkpoint()",
        ["Retry"] = "the profile dagman.retry",
        ["Limit"] = "dagman.CATEGORY.maxjobs",
        ["FailsOn"] = "pegasus.exitcode.failuremsg",
        ["Needs"] = "pegasus.cores or pegasus.memory",
        ["Within"] = "pegasus.maxwalltime",
        ["On"] = "site",
    };

    internal static CampaignAnalysis Apply(CampaignAnalysis analysis) => analysis with
    {
        Findings =
        [
            .. analysis.Findings.Select(
                one => one with { NextSteps = [.. one.NextSteps.Where(Applies).Select(Translate)] }),
        ],
    };

    // Only pegasus-run saves the outputs of another attempt.
    private static bool Applies(NextStep step) => !step.Command.Contains("campaign retry", StringComparison.Ordinal)
        && !step.Command.Contains("campaign run", StringComparison.Ordinal);

    private static NextStep Translate(NextStep step) => step with { Text = SdkCall().Replace(step.Text, TermFor) };

    private static string TermFor(Match call)
    {
        // Arguments with a number are a suggested value.
        string value = Duration().Replace(
            call.Groups[2].Value, time => $"{time.Groups[2]} {time.Groups[1].Value.ToLowerInvariant()}");
        return s_terms.TryGetValue(call.Groups[1].Value, out string? term)
            ? term + (value.Any(char.IsAsciiDigit) ? $" ({value})" : "") : call.Value;
    }

    [GeneratedRegex(@"TimeSpan\.From(\w+)\((\d+)\)")]
    private static partial Regex Duration();

    [GeneratedRegex(@"(?<=[ )])\.([A-Z]\w+)\(((?:[^()]|\([^()]*\))*)\)")]
    private static partial Regex SdkCall();
}
