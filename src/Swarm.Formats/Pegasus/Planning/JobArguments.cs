using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Sdk;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// What the arguments of a job mean. Pegasus joins them with blanks and splits the line again: with Bash, or by its
/// quotes alone on a shared file system.
/// </summary>
/// <remarks>
/// A file name with blanks stays one word if the job uses that file, and so does the script after <c>-c</c>. If a quote
/// is not closed, each element is passed unchanged, with a warning.
/// </remarks>
/// <param name="Line">The arguments as a shell reads them.</param>
/// <param name="Words">The same as words; null if a shell has to interpret the line.</param>
/// <param name="Shell">The shell that runs the job, if it needs one.</param>
internal sealed partial record JobArguments(string Line, IReadOnlyList<string>? Words, string Shell = "/bin/sh")
{
    internal const string Bash = "/bin/bash";

    private static readonly SearchValues<char> s_syntax = SearchValues.Create(" \t\n'\"\\;|&<>$`*?(){}[]#~");

    /// <summary>Arguments that are one word each.</summary>
    internal static JobArguments Exactly(IReadOnlyList<string> words) => new(ShellWords.Join(words), words);

    /// <summary>Interprets the arguments of a job.</summary>
    internal static JobArguments Of(Job job, string program, Profiles profiles, ImportContext context)
    {
        if (context.Options.UsesShell)
        {
            return new JobArguments(string.Join(' ', job.Arguments), null);
        }

        if (context.Options.KeepsWords || job.Arguments.All(one => one.Length > 0 && !HasSyntax(one)))
        {
            return Exactly(job.Arguments);
        }

        string line = Join(job, program, context.Diagnostics);
        IReadOnlyList<string>? words = TrySplit(line, isLiteral: true);
        if (words is null)
        {
            context.Diagnostics.Warn(
                job.At,
                $"the arguments of the job {Diagnostics.Quote(job.Id)} have a quote that is not closed, which Pegasus "
                + "refuses; each is passed unchanged, as with '--args exact'",
                "open quote");
            return Exactly(job.Arguments);
        }

        bool needsShell = profiles.SharesFileSystem != true
            && (TrySplit("program " + line, isLiteral: false) is null || Braces().IsMatch(Quoted().Replace(line, "_")));
        return needsShell ? new JobArguments(line, null, Bash) : Exactly(words);
    }

    [GeneratedRegex(@"\{[^\s{}]*(,|\.\.)[^\s{}]*\}")]
    private static partial Regex Braces();

    [GeneratedRegex("""\\[\s\S]|'[^']*'|"(\\[\s\S]|[^"\\])*["]""")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"^((ba|da|k|z|t?c)?sh|python[0-9.]*)$")]
    private static partial Regex Interpreter();

    private static bool HasSyntax(string text) => text.AsSpan().ContainsAny(s_syntax);

    private static IReadOnlyList<string>? TrySplit(string line, bool isLiteral)
    {
        try
        {
            return ShellWords.Split(line, isLiteral);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static bool IsInQuotes(string before) => Quoted().Replace(before, "_").AsSpan().ContainsAny("'\"\\");

    // Quotes the names of declared files and a script after -c, unless the author has done that.
    private static string Join(Job job, string program, Diagnostics diagnostics)
    {
        string[] files = [.. job.Uses.Select(use => use.Lfn).Where(HasSyntax).OrderByDescending(name => name.Length)];
        bool isInterpreted = IsInterpreter(program) || IsInterpreter(job.Program?.Name ?? "");
        StringBuilder line = new();
        string previous = "";
        foreach (string argument in job.Arguments)
        {
            line.Append(line.Length > 0 ? " " : "");
            bool isScript = (previous == "-c" || (isInterpreted && previous is ['-', not '-', .., 'c']))
                && HasSyntax(argument) && !IsQuotedByAuthor(argument) && !IsInQuotes(line.ToString());
            if (isScript && !isInterpreted && !files.Contains(argument))
            {
                diagnostics.Warn(
                    job.At,
                    $"the argument {Diagnostics.Quote(argument)} of the job {Diagnostics.Quote(job.Id)} follows '-c', "
                    + "so it is passed as one word; if it is no script, write each word as an argument",
                    "script");
            }

            if (isScript)
            {
                line.Append(ShellWords.Quote(argument));
            }
            else
            {
                AppendQuotingFiles(line, argument, files);
            }

            isInterpreted |= IsInterpreter(argument);
            previous = argument;
        }

        return line.ToString();
    }

    private static bool IsInterpreter(string path) => Interpreter().IsMatch(Path.GetFileName(path));

    // The quote covers the whole argument, or a later argument closes it.
    private static bool IsQuotedByAuthor(string argument) => argument is ['\'' or '"', ..]
        && (IsInQuotes(argument) || Quoted().Replace(argument, "").Length == 0);

    private static void AppendQuotingFiles(StringBuilder line, string argument, string[] files)
    {
        for (int at = 0; at < argument.Length;)
        {
            string? file = at == 0 || argument[at - 1] is ' ' or '=' ? FileAt(argument, at, files) : null;
            if (file is not null && !IsInQuotes(line.ToString()))
            {
                line.Append(ShellWords.Quote(file));
                at += file.Length;
            }
            else
            {
                line.Append(argument[at++]);
            }
        }
    }

    private static string? FileAt(string argument, int at, string[] files) => Array.Find(
        files,
        file => argument.AsSpan(at).StartsWith(file, StringComparison.Ordinal)
            && (at + file.Length == argument.Length || argument[at + file.Length] == ' '));
}
