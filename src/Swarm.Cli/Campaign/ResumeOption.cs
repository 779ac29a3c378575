using System.CommandLine;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>The options <c>--resume [CAMPAIGN]</c> and <c>--continue [CAMPAIGN]</c>.</summary>
internal static class ResumeOption
{
    internal static Option<string?> Create() => new(ResumeCommand.Resume)
    {
        Description = "Reuse the unchanged results of an earlier campaign; by default your last one of this name",
        HelpName = "CAMPAIGN",
        Arity = ArgumentArity.ZeroOrOne,
    };

    internal static Option<string?> CreateContinue() => new(ResumeCommand.Continue)
    {
        Description = "Go on with an edited program: its finished steps stand, and the new code applies from now on",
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
        int at = Array.FindIndex(args, word => word is ResumeCommand.Resume or ResumeCommand.Continue);
        return at >= 0 && args.Take(at).Contains("run") && !args.Take(at).Contains("--")
            && args[(at + 1)..] is [var next, ..] && !ResumeCommand.IsCampaign(next)
                ? [.. args[..(at + 1)], CampaignResume.Last, .. args[(at + 1)..]]
                : args;
    }
}
