using System.Globalization;
using System.Text;

namespace Swarm.Plugins.Batch;

/// <summary>
/// The script of a job, and the marks it leaves in the attempt's folder: that it began, and how its program ended and
/// what it used. They outlive the batch system's memory, and one that starts a job twice starts it in vain.
/// </summary>
internal sealed class JobScript(string folder)
{
    /// <summary>The word of the script that runs a program, and has its memory measured if that can be.</summary>
    internal const string Measured = "run";

    /// <summary>How the names of its own variables begin: the program's must not change what it does.</summary>
    internal const string OwnVariables = "swarm_";

    /// <summary>Its exit code when its program began before, or is no longer wanted.</summary>
    internal const int InVain = 75;

    // Shells measure all but the memory. The figures come before the exit code: with that, the note is whole. Who is
    // asked to end is asked with all its processes: what measures must outlive that, or the job ends before its program
    // has. It hands on what it ignores, and no shell can take that back.
    private const string Run = """
        run() { exec "$@"; }
        swarm_heed='/usr/bin/env --default-signal=TERM'
        if [ -x /usr/bin/time ] && $swarm_heed >/dev/null 2>&1; then
          run() { trap '' TERM; exec /usr/bin/time -a -o "$swarm_ended" -f 'peak: %M' $swarm_heed "$@"; }
        fi

        """;

    private const string Note = """
        code=$?
        [ "$swarm_asked" ] && exit $code
        {
          times
          while read -r figure; do echo "$figure"; done </proc/$$/io
          echo $code
        } >>"$swarm_ended" 2>/dev/null
        exit $code

        """;

    // Shells let nobody set the first of these, and would end; by the last they read their own lines.
    private static readonly string[] s_ofShells =
        ["BASHOPTS", "BASH_VERSINFO", "EUID", "PPID", "SHELLOPTS", "UID", "IFS"];

    /// <summary>The batch system's own lines, which come before the activity's variables.</summary>
    internal string Prologue { get; init; } = "";

    /// <summary>The script's path.</summary>
    internal string Path => Below("script");

    /// <summary>Where the batch system writes what it says about the job.</summary>
    internal string WordsPath => Below("words");

    /// <summary>Writes the script of a single job.</summary>
    /// <param name="job">The job's name, by which its programs are known as a job's.</param>
    /// <param name="context">Where it works, and with which variables.</param>
    /// <param name="command">The line that runs its program.</param>
    internal void Write(string job, ActivityContext context, string command) =>
        Write(job, context, "swarm_element=\n", command);

    /// <summary>Writes the one script of the elements of an array.</summary>
    /// <param name="job">The job's name.</param>
    /// <param name="context">Where they work, and with which variables.</param>
    /// <param name="commands">The line that runs each element's program, by its place.</param>
    /// <param name="elements">Their numbers, which their programs find as <c>SWARM_ELEMENT</c>.</param>
    /// <param name="place">What the shell expands to the place of an element, from 0.</param>
    internal void Write(
        string job, ActivityContext context, IReadOnlyList<string> commands, IReadOnlyList<int> elements, string place)
    {
        // The shell itself finds an element's line: programs for that would cost more than many an element.
        Directory.CreateDirectory(folder);
        File.WriteAllText(Below("elements"), string.Join(' ', elements));
        File.WriteAllLines(
            Below("commands"),
            ["case $swarm_element in", .. commands.Select((command, i) =>
                $"{i}) export SWARM_ELEMENT={elements[i]}; {command} ;;"), "esac"]);
        Write(job, context, $"swarm_element={place}\n", ". \"$swarm_marks/commands\"");
    }

    /// <summary>The numbers of the elements it was written for, in the order of their places.</summary>
    internal IReadOnlyList<int> ReadElements() => !File.Exists(Below("elements")) ? [] :
    [
        .. File.ReadAllText(Below("elements")).Split(' ')
            .Select(number => int.Parse(number, CultureInfo.InvariantCulture)),
    ];

    /// <summary>How the program ended by itself; null when it has not.</summary>
    internal JobEnd? ReadEnd(int? place)
    {
        try
        {
            return File.Exists(Below($"ended{place}")) ? JobEnd.Read(File.ReadAllText(Below($"ended{place}"))) : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Whether it began.</summary>
    internal bool HasBegun(int? place) => Directory.Exists(Below($"began{place}"));

    /// <summary>Sees to it that nothing of it begins any more: where the marks were is nothing to begin in.</summary>
    internal void Close()
    {
        try
        {
            Directory.Move(folder, $"{folder}.closed");
        }
        catch (IOException)
        {
            // It is closed already, or its attempt is gone.
        }
    }

    /// <summary>Words as a shell reads them back.</summary>
    internal static string Quote(params IEnumerable<string> words) => string.Join(
        ' ', words.Select(word => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'"));

    private void Write(string job, ActivityContext context, string which, string command)
    {
        StringBuilder script = new("#!/bin/sh\n");
        script.Append(CultureInfo.InvariantCulture, $"swarm_marks={Quote(folder)}\n{which}");
        script.Append("began=$swarm_marks/began$swarm_element; swarm_ended=$swarm_marks/ended$swarm_element\n");
        script.Append("mkdir \"$began\" || { ");
        script.Append("{ code=$(tail -n 1 \"$swarm_ended\"); [ \"$code\" -ge 0 ]; } 2>/dev/null && exit \"$code\"; ");
        script.Append("echo 'this job began before, or is no longer wanted' >&2; ");
        script.Append(CultureInfo.InvariantCulture, $"exit {InVain}; }}\n");
        script.Append(Prologue);
        foreach ((string name, string value) in context.Environment.Where(variable => IsName(variable.Key)))
        {
            script.Append(CultureInfo.InvariantCulture, $"export {name}={Quote(value)}\n");
        }

        script.Append(CultureInfo.InvariantCulture, $"export SWARM_JOB={Quote(job)}\n");
        script.Append(CultureInfo.InvariantCulture, $"cd {Quote(context.WorkingDirectory)} || exit {InVain}\n");

        // Who is asked to end ends its programs first, and they have not ended by themselves.
        script.Append(Run).Append("swarm_asked=; trap 'swarm_asked=yes' TERM\n");
        script.Append(CultureInfo.InvariantCulture, $"({command}) {RedirectionsOf(context)}\n");
        script.Append(Note);
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path, script.ToString());
        File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    // A file is removed first, because it may be a link to stored content.
    private static string RedirectionsOf(ActivityContext context)
    {
        string input = context.StandardInputPath is { } path ? $"<{Quote(path)} " : "";
        return $"{input}>>{To(context.Spec.StandardOutput, context.OutputLogPath)} "
            + $"2>>{To(context.Spec.StandardError, context.ErrorLogPath)}";

        string To(string? name, string log)
        {
            if (name is null)
            {
                return Quote(log);
            }

            string file = System.IO.Path.Combine(context.WorkingDirectory, name);
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(file)!);
            File.Delete(file);
            return Quote(file);
        }
    }

    private string Below(string name) => System.IO.Path.Combine(folder, name);

    private static bool IsName(string text) =>
        text.Length > 0 && !char.IsAsciiDigit(text[0]) && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '_')
            && !text.StartsWith(OwnVariables, StringComparison.Ordinal) && !s_ofShells.Contains(text);
}
