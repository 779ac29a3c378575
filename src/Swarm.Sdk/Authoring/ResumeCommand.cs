namespace Swarm.Sdk.Authoring;

/// <summary>The command that resumes or continues a campaign: the one that started it, without its secrets.</summary>
internal static class ResumeCommand
{
    internal const string Resume = "--resume";
    internal const string Continue = "--continue";

    /// <summary>The command, with its options in the order in which they were typed.</summary>
    /// <param name="commandLine">The <see cref="LaunchRecord.CommandLine"/>; empty if it is not known.</param>
    /// <param name="campaign">The campaign's id.</param>
    /// <param name="hasResumed">Whether it resumed another, so that a <c>--rerun</c> was not its program's.</param>
    /// <param name="agentFlag">What reaches the same agent, for a command line that is not known.</param>
    internal static string Of(string commandLine, string campaign, bool hasResumed, string agentFlag) =>
        With(Resume, commandLine, campaign, hasResumed, agentFlag);

    /// <summary>The same command for an edited program that keeps the past of the campaign.</summary>
    internal static string AfterEdit(string commandLine, string campaign, string agentFlag) =>
        With(Continue, commandLine, campaign, hasResumed: true, agentFlag);

    /// <summary>The command that continues an open campaign whose program is not running.</summary>
    /// <param name="commandLine">The <see cref="LaunchRecord.CommandLine"/>; empty if it is not known.</param>
    /// <param name="campaign">The campaign's id, unless that line has the one of its program's first campaign.</param>
    internal static string ToContinue(string commandLine, string campaign)
    {
        string[] words = WordsOf(commandLine);
        string[] own = [.. words.TakeWhile(word => word != "--")];
        return !IsRun(own) ? $"swarm campaign run FILE --id {ShellWords.Quote(campaign)}"
            : own.Any(word => word.Split('=')[0] == "--id") ? ShellWords.Join(words)
            : ShellWords.Join([.. own, "--id", campaign, .. words.Skip(own.Length)]);
    }

    /// <summary>Whether it ran a submit directory. Only that command saves the outputs of another attempt.</summary>
    internal static bool IsOfPegasus(string commandLine) => WordsOf(commandLine) is ["pegasus-run", _];

    /// <summary>Whether a command line added a trigger, whose campaigns can be retried but not resumed.</summary>
    internal static bool IsOfTrigger(string commandLine) =>
        WordsOf(commandLine).FirstOrDefault(word => word is "campaign" or "trigger") == "trigger";

    /// <summary>Whether the word after <c>--resume</c> is its value, and not an option or the campaign file.</summary>
    internal static bool IsCampaign(string word) =>
        !word.StartsWith('-')
        && Path.GetExtension(word) is not (".cs" or ".csproj" or ".json" or ".yml" or ".yaml" or ".dax");

    /// <summary>What to add to the text that introduces a command, if a secret was removed from it.</summary>
    internal static string NoteOn(string command) =>
        command.Contains("***", StringComparison.Ordinal) ? " (fill in each ***)" : "";

    private static string With(string option, string commandLine, string campaign, bool hasResumed, string agentFlag)
    {
        if (IsOfPegasus(commandLine))
        {
            return ShellWords.Join(WordsOf(commandLine));
        }

        string[] words = WordsOf(commandLine);
        string[] own = [.. words.TakeWhile(word => word != "--")];
        if (!IsRun(own))
        {
            return $"swarm campaign run FILE {option} {ShellWords.Quote(campaign)}{agentFlag}";
        }

        List<string> kept = [];
        for (int i = 0; i < own.Length; i++)
        {
            string name = own[i].Split('=')[0];
            if (name is Resume or Continue or "--id" || (name == "--rerun" && hasResumed))
            {
                bool hasValue = name == own[i] && i + 1 < own.Length
                    && (name is not (Resume or Continue) || IsCampaign(own[i + 1]));
                i += hasValue ? 1 : 0;
            }
            else if (name != "--no-reuse")
            {
                kept.Add(own[i]);
            }
        }

        return ShellWords.Join([.. kept, option, campaign, .. words.Skip(own.Length)]);
    }

    private static bool IsRun(string[] words) => words.SkipWhile(word => word != "campaign").Contains("run");

    // A long command line is recorded only in part, and a client can record any text.
    private static string[] WordsOf(string commandLine)
    {
        try
        {
            return commandLine.EndsWith('…') || commandLine.Any(char.IsControl)
                || ShellWords.Split(commandLine) is not ["swarm" or "pegasus-run", ..] words
                ? [] : [.. words];
        }
        catch (FormatException)
        {
            return [];
        }
    }
}
