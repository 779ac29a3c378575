using System.Globalization;
using System.Text;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Writes a job's script and reads the marker files that it leaves in the attempt's folder: that the program started,
/// its exit code and its resource usage. The markers outlive the batch system's records, and prevent a job that is
/// started twice from running twice.
/// </summary>
internal sealed class JobScript(string folder)
{
    /// <summary>The script's shell function that runs a program and measures its memory if possible.</summary>
    internal const string RunFunction = "run";

    /// <summary>The prefix of the script's own variables, which an activity must not set.</summary>
    internal const string ReservedPrefix = "swarm_";

    /// <summary>The script's exit code if its program has already been started or is no longer wanted.</summary>
    internal const int SkippedExitCode = 75;

    // /usr/bin/time adds the peak of a process that no sample has seen. The usage is written before the exit code,
    // which marks the record as complete. /usr/bin/time must survive the job's signals, or it would report nothing.
    private const string Run = $$"""
        run() { swarm_exec "$@"; }
        if [ -x /usr/bin/time ] && [ "$swarm_heed" ]; then
          run() { {{JobSignals.Ignore}}; exec /usr/bin/time -a -o "$swarm_ended" -f 'peak: %M' $swarm_heed "$@"; }
        fi

        """;

    // A stopped program gets no record, because even its exit code 0 says nothing about its work. The usage is taken
    // before the shell waits for the suspension log's loop, which would add to it.
    private const string RecordExit = $$"""
        [ "$swarm_asked" ] && { {{SuspensionLog.Stop}}; exit $((128 + swarm_asked)); }
        {
          times
          while read -r figure; do echo "$figure"; done </proc/$$/io
          {{SuspensionLog.Stop}}
          echo $code
        } >>"$swarm_ended" 2>/dev/null
        exit $code

        """;

    // Assigning to the read-only variables would make the shell exit, and IFS changes how it parses the script.
    private static readonly string[] s_shellVariables =
        ["BASHOPTS", "BASH_VERSINFO", "EUID", "PPID", "SHELLOPTS", "UID", "IFS"];

    /// <summary>The batch system's own lines, which come before the activity's variables.</summary>
    internal string Prologue { get; init; } = "";

    /// <summary>The lines of <see cref="MpiLaunch"/>.</summary>
    internal string MpiSetup { get; init; } = "";

    /// <summary>The name of its folder, which is unique in the attempt.</summary>
    internal string Name => System.IO.Path.GetFileName(folder);

    /// <summary>The script's path.</summary>
    internal string Path => Below("script");

    /// <summary>The file for the batch system's own output about the job.</summary>
    internal string SystemLogPath => Below("words");

    /// <summary>Writes the script of a single job.</summary>
    /// <param name="job">The job's name, exported as <c>SWARM_JOB</c>.</param>
    /// <param name="context">Supplies the working directory and environment.</param>
    /// <param name="command">The shell line that runs the program.</param>
    internal void Write(string job, ActivityContext context, string command) =>
        Write(job, context, "swarm_element=\n", command, (Quote(context.OutputLogPath), Quote(context.ErrorLogPath)));

    /// <summary>Writes the shared script of an array.</summary>
    /// <param name="job">The job's name.</param>
    /// <param name="context">Supplies the working directory and environment.</param>
    /// <param name="commands">The shell line for each array index.</param>
    /// <param name="elements">The element number for each array index, exported as <c>SWARM_ELEMENT</c>.</param>
    /// <param name="index">The shell expression for the 0-based array index.</param>
    internal void Write(
        string job, ActivityContext context, IReadOnlyList<string> commands, IReadOnlyList<int> elements, string index)
    {
        // The shell selects the line itself, because spawning a tool for that would cost more than many elements do.
        Directory.CreateDirectory(folder);
        File.WriteAllText(Below("elements"), string.Join(' ', elements));
        File.WriteAllLines(
            Below("commands"),
            ["case $swarm_element in", .. commands.Select((command, i) =>
                $"{i}) export SWARM_ELEMENT={elements[i]}; {command} ;;"), "esac"]);
        string log = $"{Quote(ElementLogs.PrefixOf(context, Name))}$swarm_element";
        (string, string) logs = (log + ElementLogs.Output, log + ElementLogs.Error);
        Write(job, context, $"swarm_element={index}\n", ". \"$swarm_marks/commands\"", logs);
    }

    /// <summary>The element numbers, in the order of their array indices.</summary>
    internal IReadOnlyList<int> ReadElements() => !File.Exists(Below("elements")) ? [] :
    [
        .. File.ReadAllText(Below("elements")).Split(' ')
            .Select(number => int.Parse(number, CultureInfo.InvariantCulture)),
    ];

    /// <summary>Makes the markers of a job or an element visible on this host.</summary>
    internal void Refresh(int? index)
    {
        SharedFiles.Revalidate(Below($"began{index}"));
        SharedFiles.Revalidate(Below($"ended{index}"));
    }

    /// <summary>The program's exit record; null if it has not exited by itself.</summary>
    internal JobExitRecord? ReadExitRecord(int? index)
    {
        try
        {
            return File.Exists(Below($"ended{index}"))
                ? JobExitRecord.Read(File.ReadAllText(Below($"ended{index}"))) : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>When the program started and exited; null unless both are recorded.</summary>
    internal (DateTime Start, DateTime End)? ReadTimes(int? index)
    {
        (DirectoryInfo began, FileInfo ended) = (new(Below($"began{index}")), new(Below($"ended{index}")));

        // /usr/bin/time creates the file at the start, and leaves it empty if the job is lost.
        return began.Exists && ended is { Exists: true, Length: > 0 }
            && ended.LastWriteTimeUtc >= began.LastWriteTimeUtc
            ? (began.LastWriteTimeUtc, ended.LastWriteTimeUtc) : null;
    }

    /// <inheritdoc cref="SuspensionLog.ReadOne"/>
    internal TimeSpan ReadSuspended(int index) => SuspensionLog.ReadOne(Below($"suspended{index}"));

    /// <summary>The time since the program or the first element started; null if none has.</summary>
    internal TimeSpan? ReadTimeSinceStart()
    {
        try
        {
            DirectoryInfo[] markers = new DirectoryInfo(folder).GetDirectories("began*");
            return markers.Where(one => one.Exists).Min(one => (DateTime?)one.LastWriteTimeUtc) is { } start
                ? SharedFiles.AgeOf(start, folder) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether the program has started.</summary>
    internal bool HasStarted(int? index) => Directory.Exists(Below($"began{index}"));

    /// <summary>Moves the marker folder away, so that a job that starts later exits without running.</summary>
    internal void Close()
    {
        try
        {
            Directory.Move(folder, $"{folder}.closed");
        }
        catch (IOException)
        {
            // The folder was already moved, or the attempt is gone.
        }
    }

    /// <summary>Quotes arguments for a POSIX shell.</summary>
    internal static string Quote(params IEnumerable<string> words) => string.Join(
        ' ', words.Select(word => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'"));

    /// <summary>Whether the script can export a variable of this name.</summary>
    internal static bool IsName(string text) =>
        text.Length > 0 && !char.IsAsciiDigit(text[0]) && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '_')
            && !text.StartsWith(ReservedPrefix, StringComparison.Ordinal) && !s_shellVariables.Contains(text);

    // The logs are shell words.
    private void Write(
        string job, ActivityContext context, string which, string command, (string Output, string Error) logs)
    {
        StringBuilder script = new("#!/bin/sh\n");
        script.Append(CultureInfo.InvariantCulture, $"swarm_marks={Quote(folder)}\n{which}");
        script.Append("began=$swarm_marks/began$swarm_element; swarm_ended=$swarm_marks/ended$swarm_element\n");
        script.Append("mkdir \"$began\" || { ");
        script.Append("{ code=$(tail -n 1 \"$swarm_ended\"); [ \"$code\" -ge 0 ]; } 2>/dev/null && exit \"$code\"; ");
        script.Append("echo 'this job began before, or is no longer wanted' >&2; ");
        script.Append(CultureInfo.InvariantCulture, $"exit {SkippedExitCode}; }}\n");
        script.Append(JobSampler.ScriptOf(context.Spec)).Append(WriterScan.Define(context));
        script.Append(SuspensionLog.Start).Append(JobSignals.Functions).Append(Prologue);

        // The node's profile may have set these, which override the activity's LANG.
        script.Append("unset LANGUAGE LC_ALL LC_COLLATE LC_CTYPE LC_MESSAGES LC_MONETARY LC_NUMERIC LC_TIME ");
        script.Append("LC_ADDRESS LC_IDENTIFICATION LC_MEASUREMENT LC_NAME LC_PAPER LC_TELEPHONE\n");
        foreach ((string name, string value) in context.Environment.Where(variable => IsName(variable.Key)))
        {
            script.Append(CultureInfo.InvariantCulture, $"export {name}={Quote(value)}\n");
        }

        script.Append(CultureInfo.InvariantCulture, $"export SWARM_JOB={Quote(job)}\n");
        script.Append(MpiSetup);
        script.Append(
            CultureInfo.InvariantCulture, $"cd {Quote(context.WorkingDirectory)} || exit {SkippedExitCode}\n");

        script.Append(Run).Append(JobSignals.FindByVariable);
        string wait = JobWriters.Wait(context, logs.Error);
        script.Append(wait.Length > 0 ? JobWriters.Mark : "");
        script.Append(CultureInfo.InvariantCulture, $"({command}) {RedirectionsOf(context, logs)} &\n");
        script.Append("swarm_supervise $!\ncode=$swarm_code\n").Append(WriterScan.AtEnd(context));
        script.Append(BlameWarning(logs.Error)).Append(wait).Append(RecordExit);
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path, script.ToString());
        File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    // A program that fails after a warning counts as ended by it, so that its checkpoint is saved.
    private static string BlameWarning(string errorLog) => $"""
        if [ "$swarm_warned" ] && [ $code != 0 ] && [ $code != {JobSignals.CheckpointExitCode} ]; then
          echo "swarm: exit code $code after the batch system's warning signal" >>{errorLog}
          code=$((128 + swarm_warned))
        fi

        """;

    // A file is removed first, because it may be a link to stored content.
    private static string RedirectionsOf(ActivityContext context, (string Output, string Error) logs)
    {
        string input = context.StandardInputPath is { } path ? $"<{Quote(path)} " : "";
        return $"{input}>>{To(context.Spec.StandardOutput, logs.Output)} "
            + $"2>>{To(context.Spec.StandardError, logs.Error)}";

        string To(string? name, string log)
        {
            if (name is null)
            {
                return log;
            }

            string file = System.IO.Path.Combine(context.WorkingDirectory, name);
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(file)!);
            File.Delete(file);
            return Quote(file);
        }
    }

    private string Below(string name) => System.IO.Path.Combine(folder, name);
}
