using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Plugins.Shell;

/// <summary>Makes a step's Bash script that has several lines report the one in which it fails.</summary>
/// <remarks>
/// Bash replaces itself with a script's last program, which therefore gets signals and reports a crash directly. An ERR
/// trap prevents that, so the trap is removed before such a last line. A script is left unchanged where that could
/// alter what it does.
/// </remarks>
internal sealed partial class BashScript
{
    private const string StrictMode = "set -euo pipefail; ";

    // Linux limits an argument to 128 KiB.
    private const int MaxLength = 32_000;
    private const int MaxPrograms = 8;

    // Before Bash 5.1 the first line is number 0. The redirections keep the trap out of the output of 'set -x'.
    private const string Trap = "trap '{ [[ $- != *e* ]] || echo \"swarm: the script failed in line "
        + "$((LINENO + 1 - '$LINENO'))\" >&3; } 3>&2 2>/dev/null' ERR; ";

    private readonly string _script;
    private readonly string _outline = "";

    // Where the last line begins, if only it can fail without the trap's note; else 0.
    private readonly int _untrapped;

    /// <summary>Prepares a script for a shell.</summary>
    internal BashScript(string shell, string script)
    {
        Text = _script = script;
        if (Path.GetFileName(shell) != "bash" || !script.StartsWith(StrictMode, StringComparison.Ordinal)
            || script.Length > MaxLength || OwnErrorTrap().IsMatch(script) || BashOutline.Of(script) is not { } outline)
        {
            return;
        }

        _outline = outline;
        string commands = outline.TrimEnd().TrimEnd(';');
        int last = commands.LastIndexOf('\n') + 1;
        if (last == 0)
        {
            return;
        }

        if (NotReplaced().IsMatch(Separator().Split(commands[last..])[^1]))
        {
            Text = script.Insert(StrictMode.Length, Trap);
        }
        else if (!PartOfCompound().IsMatch(commands[last..]) && !UsesLastResult().IsMatch(script[last..]))
        {
            Text = script.Insert(last, "trap - ERR; ").Insert(StrictMode.Length, Trap);
            _untrapped = EndsUnnoticed().IsMatch(outline[..last]) ? 0 : last;
        }
    }

    /// <summary>What the shell runs.</summary>
    internal string Text { get; }

    /// <summary>Removes the trap's note from the error output, and returns its line; 0 if there is none.</summary>
    internal static (string Output, int Line) TakeNote(string errorOutput) =>
        Note().Match(errorOutput) is { Success: true } note
            ? (errorOutput.Remove(note.Index, note.Length),
                int.Parse(note.Groups[1].ValueSpan, CultureInfo.InvariantCulture))
            : (errorOutput, 0);

    /// <summary>Words such as " in line 2 (sort | head)"; empty if the line is not known.</summary>
    /// <param name="line">The line of the trap's note, or 0.</param>
    /// <param name="result">How the script ended.</param>
    internal string Locate(int line, ProcessResult result)
    {
        int at = _script.Split('\n').Take(line - 1).Sum(text => text.Length + 1);
        if (line == 0)
        {
            // Bash names the line of its own errors, such as an unset variable.
            if (_untrapped == 0 || result.End != ProcessEnd.Exited || OwnError().IsMatch(result.ErrorTail))
            {
                return "";
            }

            at = _untrapped;
        }

        if (at >= _outline.Length)
        {
            return "";
        }

        // Arguments are left out: they may be secret, and would keep like failures from being grouped.
        int start = _outline.AsSpan(0, at).LastIndexOf('\n') + 1;
        string command = _outline[Math.Max(start, StrictMode.Length)..].Split('\n')[0];
        string[] programs = [.. command.Split('|').Select(part => Program().Match(part).Groups[1].Value)];
        bool isPipeline = !Separator().IsMatch(command) && programs.Length <= MaxPrograms && !programs.Contains("");
        return $"line {_script.AsSpan(0, start).Count('\n') + 1}"
            + (isPipeline ? $" ({string.Join(" | ", programs)})" : "");
    }

    [GeneratedRegex(@"\bERR\b|\berrtrace\b|\bset +-\w*E")]
    private static partial Regex OwnErrorTrap();

    [GeneratedRegex(@";|&&|\|\|")]
    private static partial Regex Separator();

    // A pipeline, a command with a redirection, and the end of a compound command.
    [GeneratedRegex(@"[|<>]|^\s*(fi|done|esac|\})\s*$")]
    private static partial Regex NotReplaced();

    [GeneratedRegex(@"(^|[;&])\s*(then|else|elif|fi|do|done|esac|in|\})(?![^\s;&|<>])|;;|\)|^\s*[&|\0]|^[^\[]*\]\]")]
    private static partial Regex PartOfCompound();

    // Removing the trap is a command, which changes these.
    [GeneratedRegex(@"\$\{?(\?|_\b)|PIPESTATUS|\b(exit|return)\s*($|[;&|#])")]
    private static partial Regex UsesLastResult();

    // An exit, a function, code from elsewhere, or a block whose error output goes to a file.
    [GeneratedRegex(@"\b(exit|exec|eval|source|function|trap)\b|(^|[\s;&|])\.\s|\0\0\s*\{|\b(fi|done|esac)\b.*>|\}.*>")]
    private static partial Regex EndsUnnoticed();

    [GeneratedRegex(@"swarm: the script failed in line ([0-9]{1,6})\n?", RegexOptions.RightToLeft)]
    private static partial Regex Note();

    [GeneratedRegex(@"bash: (-c: )?line [0-9]+: ")]
    private static partial Regex OwnError();

    [GeneratedRegex(@"^\s*(?:[\w./-]*/)?([\w.+-]{1,40})(?:\s|$)")]
    private static partial Regex Program();
}
