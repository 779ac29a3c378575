using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Finds shell scripts in which a failure would go unnoticed: a pipe without <c>pipefail</c>, or a sequence of commands
/// without <c>-e</c>, or an <c>mpirun</c> in a job of one task. It is a heuristic for a warning, not a shell parser.
/// </summary>
internal static partial class UncheckedScripts
{
    private const int MaxNamed = 3;

    /// <summary>One warning for each kind of such activities.</summary>
    internal static IEnumerable<string> WarningsFor(IReadOnlyList<ActivitySpec> activities)
    {
        if (NamesOf(activities.Where(one => ScriptOf(one) is { } script && HidesFailures(script))) is { } hiding)
        {
            yield return $"in {hiding}, a failing command or part of a pipe would go unnoticed, because the shell "
                + "reports only the last one; use campaign.Step(name).Bash(script), which runs with -euo pipefail";
        }

        if (NamesOf(activities.Where(one => HasOneTaskByDefault(one) && CallsMpirun(one))) is { } alone)
        {
            yield return $"in {alone}, mpirun may start only one rank or lack slots, because the batch job has one "
                + "task with all cores; set the option tasks-per-node to the number of ranks, or to 1 if that is meant";
        }
    }

    /// <summary>Whether a script would complete although one of its commands failed.</summary>
    internal static bool HidesFailures(string script)
    {
        if (script.StartsWith(Campaign.StrictMode, StringComparison.Ordinal) || !script.AsSpan().ContainsAny("|;\n"))
        {
            return false;
        }

        string code = PlainArithmetic().Replace(CodeOf(script), "_");
        return (Pipe().IsMatch(code) && !code.Contains("pipefail", StringComparison.Ordinal))
            || (!ErrExit().IsMatch(code) && IsSequence(code));
    }

    private static string? NamesOf(IEnumerable<ActivitySpec> activities)
    {
        string[] names = [.. activities.Select(activity => activity.Name)];
        string named = string.Join(", ", names.Take(MaxNamed).Select(name => $"'{Printable.Of(name, 60)}'"));
        string more = names.Length > MaxNamed ? $" and {names.Length - MaxNamed} more" : "";
        return names.Length == 0 ? null : named + more;
    }

    private static string? ScriptOf(ActivitySpec activity) => activity.Arguments switch
    {
        [var line] when IsShell(activity.Options.GetValueOrDefault(Campaign.ShellOption)) => line,
        [var program, "-c", var line, ..] when IsShell(program) => line,
        _ => null,
    };

    private static bool HasOneTaskByDefault(ActivitySpec activity) =>
        BatchSystems.Include(activity.Plugin) && activity.Resources.MilliCores > 1000
        && !activity.Options.ContainsKey("tasks-per-node") && activity.Options.GetValueOrDefault("nodes", "1") == "1"
        && !TaskFlag().IsMatch(activity.Options.GetValueOrDefault("flags", ""));

    private static bool CallsMpirun(ActivitySpec activity) =>
        Mpirun().IsMatch(activity.Options.GetValueOrDefault("launcher", ""))
        || Mpirun().IsMatch(ScriptOf(activity) is { } script ? CodeOf(script) : string.Join(' ', activity.Arguments));

    private static bool IsShell(string? program) =>
        Path.GetFileName(program) is "sh" or "bash" or "dash" or "ksh" or "zsh";

    // The commands in unquoted substitutions and subshells stay.
    private static string CodeOf(string script) => new ShellScanner(script).Mask(part => part switch
    {
        ShellPart.Comment or ShellPart.Document or ShellPart.QuotedDocument => ' ',
        ShellPart.Arithmetic or ShellPart.Parentheses or ShellPart.Backquotes or ShellPart.Parameter => null,
        _ => '_',
    });

    // A loop runs its body more than once. Otherwise any command but the last counts, unless it handles its failure.
    private static bool IsSequence(string code)
    {
        string[] commands = Continuation().Replace(code, "$1 ")
            .Split([';', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return commands.SkipLast(1).Index().Any(command =>
            !Harmless().IsMatch(command.Item) && !BranchEnd().IsMatch(commands[command.Index + 1]));
    }

    [GeneratedRegex(@"(?<![^\s;|&(`/])(mpirun|mpiexec)(\.\w+)?(?!\S)")]
    private static partial Regex Mpirun();

    [GeneratedRegex("(^| )(-n|--ntasks)")]
    private static partial Regex TaskFlag();

    [GeneratedRegex(@"\$\(\([^()]*\)\)")]
    private static partial Regex PlainArithmetic();

    [GeneratedRegex(@"(?<![|>])\|(?!\|)")]
    private static partial Regex Pipe();

    [GeneratedRegex(@"\bset\s+(-[a-z]*e|.*\berrexit\b)")]
    private static partial Regex ErrExit();

    [GeneratedRegex(@"(&&|\|\|?)[ \t]*\n")]
    private static partial Regex Continuation();

    [GeneratedRegex(
        @"^((do|then|else)\s+)?((if|elif|while|until|for|case|set|export|echo|printf|trap)\s|(do|then|else|fi|done|\{|\})$|\w+=[^\s(`]*$)|\|\|")]
    private static partial Regex Harmless();

    [GeneratedRegex(@"^(else|elif|fi|esac|\})(\s|$)")]
    private static partial Regex BranchEnd();
}
