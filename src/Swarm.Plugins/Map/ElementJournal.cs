using System.Globalization;
using System.Text;
using Swarm.Model;

namespace Swarm.Plugins.Map;

/// <summary>
/// The journal of a map's element results, <c>elements.tsv</c> in the working directory. It grows while the map runs,
/// lets a later attempt skip finished elements, and may be declared as an output.
/// </summary>
internal sealed class ElementJournal : IDisposable
{
    /// <summary>The file's name.</summary>
    internal const string FileName = ActivityContext.ElementsFile;

    private const string Head = "element\ttries\texit_code\tmicros\tmessage";
    private const int Fields = 5;
    private const int MaxShown = 5;
    private const int MaxLength = 200;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<int, ElementResult> _results = [];
    private readonly string _path;
    private readonly Stream _file;
    private readonly int _count;
    private int _failed;

    /// <summary>Creates a journal, or continues that of an earlier attempt.</summary>
    internal ElementJournal(string folder, int count)
        : this(Path.Combine(folder, FileName), OpenWithoutLink(Path.Combine(folder, FileName)), count)
    {
    }

    /// <summary>Uses an open stream and takes ownership of it.</summary>
    internal ElementJournal(string path, Stream file, int count)
    {
        (_path, _file, _count) = (path, file, count);

        // The previous writer may have been killed mid-line, which would corrupt the next entry.
        string text = Text();
        Append(text.Length == 0 ? Head + "\n" : text.EndsWith('\n') ? "" : "\n");
        Read();
    }

    internal string FilePath => _path;

    /// <summary>The number of elements.</summary>
    internal int Count => _count;

    /// <summary>The elements that have not succeeded yet.</summary>
    internal IReadOnlyList<int> Open =>
        [.. Enumerable.Range(0, _count)
            .Where(index => !(_results.TryGetValue(index, out ElementResult end) && end.IsDone))];

    internal ActivityProgress Progress
    {
        get
        {
            lock (_gate)
            {
                string failures = _failed == 0 ? "" : $", {_failed} failed";
                return new ActivityProgress(
                    $"{_results.Count} of {_count} elements{failures}", (double)_results.Count / _count);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    /// <summary>Records an element's result, unless it has already succeeded.</summary>
    internal void Add(ElementResult end)
    {
        lock (_gate)
        {
            if (_results.TryGetValue(end.Index, out ElementResult old) && old.IsDone)
            {
                return;
            }

            Apply(end);
            Append(string.Create(
                CultureInfo.InvariantCulture,
                $"{end.Index}\t{end.Tries}\t{end.ExitCode}\t{end.RunMicros}\t{end.Message}\n"));
        }
    }

    /// <summary>The number of its lines.</summary>
    internal int CountLines() => Text().AsSpan().Count('\n');

    /// <summary>The elements that have an entry after some lines.</summary>
    internal IEnumerable<int> RecordedAfter(int lines) => Text().Split('\n').Skip(lines).Select(
        line => int.TryParse(line.Split('\t')[0], CultureInfo.InvariantCulture, out int index) ? index : -1);

    /// <summary>Reads the entries that other processes have appended.</summary>
    internal void Read()
    {
        lock (_gate)
        {
            // The last line may be half written.
            string[] lines = Text().Split('\n')[..^1];
            foreach (string[] fields in lines.Skip(1).Select(line => line.Split('\t', Fields)))
            {
                if (fields.Length == Fields
                    && int.TryParse(fields[0], CultureInfo.InvariantCulture, out int index) && index < _count
                    && int.TryParse(fields[1], CultureInfo.InvariantCulture, out int tries)
                    && int.TryParse(fields[2], CultureInfo.InvariantCulture, out int code)
                    && long.TryParse(fields[3], CultureInfo.InvariantCulture, out long micros))
                {
                    Apply(new ElementResult(index, tries, code, micros, fields[4]));
                }
            }
        }
    }

    // The elements can write to this folder, and a symlink that one leaves must not lead the agent out of a sandbox. So
    // the file is opened once, and never through a link. It is unbuffered, so a full disk is reported at once and a
    // killed agent loses no entry. A power failure may: see MapResumeStore.
    private static FileStream OpenWithoutLink(string path)
    {
        bool isThere = new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 };
        if (!isThere)
        {
            File.Delete(path);
        }

        return new FileStream(
            path, isThere ? FileMode.Open : FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, 0);
    }

    private string Text()
    {
        _file.Position = 0;
        using StreamReader reader = new(_file, leaveOpen: true);
        return reader.ReadToEnd();
    }

    private void Append(string text)
    {
        _file.Seek(0, SeekOrigin.End);
        _file.Write(Encoding.UTF8.GetBytes(text));
    }

    private void Apply(ElementResult end)
    {
        _failed += (end.IsDone ? 0 : 1) - (_results.TryGetValue(end.Index, out ElementResult old) && !old.IsDone
            ? 1 : 0);

        // Only the messages of failures are read again.
        _results[end.Index] = end.IsDone ? end with { Message = "" } : end;
    }

    /// <summary>Names the elements that have not succeeded, as a clause to append; empty if there are none.</summary>
    internal string DescribeOpen(ActivitySpec activity)
    {
        lock (_gate)
        {
            IReadOnlyList<int> open = Open;
            string names = string.Join(", ", open.Take(MaxShown).Select(ElementTable.NamesOf(activity)));
            string more = open.Count > MaxShown ? ", …" : "";
            return open.Count == 0 ? "" : $"; {open.Count} of {_count} elements had not succeeded: {names}{more}";
        }
    }

    /// <summary>The outcome of the whole map.</summary>
    internal PluginOutcome GetOutcome(ActivitySpec activity)
    {
        ElementResult[] failed = [.. _results.Values.Where(end => !end.IsDone)];
        int notRun = _count - _results.Count;
        if (failed.Length + notRun == 0)
        {
            return PluginOutcome.Done;
        }

        Func<int, string> nameOf = ElementTable.NamesOf(activity);
        IEnumerable<string> shown = failed.Take(MaxShown).Select(end =>
            $"{nameOf(end.Index)} ({(end.ExitCode < 0 ? $"signal {-end.ExitCode}" : $"exit code {end.ExitCode}")}"
            + $"{(end.Message.Length > 0 ? ": " : "")}{Printable.Of(end.Message, MaxLength)})");
        string more = failed.Length > MaxShown ? ", …" : "";
        string never = notRun > 0 ? $"; {notRun} did not run" : "";
        string message = $"{failed.Length} of {_count} elements failed: {string.Join(", ", shown)}{more}{never}";
        StatusFacts first = failed.Length > 0 ? StatusFacts.OfExit(failed[0].ExitCode) : StatusFacts.None;
        ErrorCode code = failed.Any(end => end.IsOutOfMemory) ? ErrorCode.OutOfMemory
            : first.Signal is null ? ErrorCode.ExitCode : ErrorCode.Signal;
        return new PluginOutcome(code, message)
        {
            Facts = first with { IsOfPart = true, Output = message },
        };
    }
}
