using System.CommandLine;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>The option <c>--resume [CAMPAIGN]</c>.</summary>
internal static class ResumeOption
{
    private const string Name = "--resume";

    internal static Option<string?> Create() => new(Name)
    {
        Description = "Reuse the unchanged results of an earlier campaign; by default your last one of this name",
        HelpName = "CAMPAIGN",
        Arity = ArgumentArity.ZeroOrOne,
    };

    /// <summary>The campaign to resume; null if the option is absent.</summary>
    internal static string? Read(ParseResult parsed, Option<string?> option) =>
        parsed.GetResult(option) is null ? null
        : parsed.GetValue(option) is { Length: > 0 } earlier ? earlier : CampaignResume.Last;

    /// <summary>
    /// Makes the default explicit where the parser would take the campaign file, or an option of its program, for the
    /// campaign to resume.
    /// </summary>
    internal static string[] Disambiguate(string[] args)
    {
        int at = Array.IndexOf(args, Name);
        return at >= 0 && args.Take(at).Contains("run") && !args.Take(at).Contains("--")
            && args[(at + 1)..] is [var next, ..] && !ResumeCommand.IsCampaign(next)
                ? [.. args[..(at + 1)], CampaignResume.Last, .. args[(at + 1)..]]
                : args;
    }
}
