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
    private readonly SortedDictionary<int, ElementEnd> _ends = [];
    private readonly string _path;
    private readonly Stream _file;
    private readonly int _count;
    private int _failed;

    /// <summary>Creates a journal, or continues that of an earlier attempt.</summary>
    internal ElementJournal(string folder, int count)
        : this(Path.Combine(folder, FileName), OpenOwn(Path.Combine(folder, FileName)), count)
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
        [.. Enumerable.Range(0, _count).Where(index => !(_ends.TryGetValue(index, out ElementEnd end) && end.IsDone))];

    internal ActivityProgress Progress
    {
        get
        {
            lock (_gate)
            {
                string failures = _failed == 0 ? "" : $", {_failed} failed";
                return new ActivityProgress(
                    $"{_ends.Count} of {_count} elements{failures}", (double)_ends.Count / _count);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    /// <summary>Records an element's result, unless it has already succeeded.</summary>
    internal void Add(ElementEnd end)
    {
        lock (_gate)
        {
            if (_ends.TryGetValue(end.Index, out ElementEnd old) && old.IsDone)
            {
                return;
            }

            Take(end);
            Append(string.Create(
                CultureInfo.InvariantCulture,
                $"{end.Index}\t{end.Tries}\t{end.ExitCode}\t{end.RunMicros}\t{end.Message}\n"));
        }
    }

    /// <summary>Reads the entries that other processes have appended.</summary>
    internal void Read()
    {
        lock (_gate)
        {
            // The last line may be half written.
            string[] lines = Text().Split('\n')[..^1];
            foreach (string[] words in lines.Skip(1).Select(line => line.Split('\t', Fields)))
            {
                if (words.Length == Fields
                    && int.TryParse(words[0], CultureInfo.InvariantCulture, out int index) && index < _count
                    && int.TryParse(words[1], CultureInfo.InvariantCulture, out int tries)
                    && int.TryParse(words[2], CultureInfo.InvariantCulture, out int code)
                    && long.TryParse(words[3], CultureInfo.InvariantCulture, out long micros))
                {
                    Take(new ElementEnd(index, tries, code, micros, words[4]));
                }
            }
        }
    }

    // The elements can write to this folder, and a symlink that one leaves must not lead the agent out of a sandbox. So
    // the file is opened once, and never through a link. It is unbuffered, so a full disk is reported at once and a
    // killed agent loses no entry. A power failure may: see EarlierElements.
    private static FileStream OpenOwn(string path)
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

    private void Take(ElementEnd end)
    {
        _failed += (end.IsDone ? 0 : 1) - (_ends.TryGetValue(end.Index, out ElementEnd old) && !old.IsDone ? 1 : 0);
        _ends[end.Index] = end;
    }

    /// <summary>The outcome of the whole map.</summary>
    internal PluginOutcome Judge()
    {
        ElementEnd[] failed = [.. _ends.Values.Where(end => !end.IsDone)];
        int silent = _count - _ends.Count;
        if (failed.Length + silent == 0)
        {
            return PluginOutcome.Done;
        }

        IEnumerable<string> shown = failed.Take(MaxShown).Select(end =>
            $"{end.Index} ({(end.ExitCode < 0 ? $"signal {-end.ExitCode}" : $"exit code {end.ExitCode}")}"
            + $"{(end.Message.Length > 0 ? ": " : "")}{Printable.Of(end.Message, MaxLength)})");
        string more = failed.Length > MaxShown ? ", …" : "";
        string never = silent > 0 ? $"; {silent} did not run" : "";
        return new PluginOutcome(
            failed.Length > 0 && failed[0].ExitCode < 0 ? ErrorCode.Signal : ErrorCode.ExitCode,
            $"{failed.Length} of {_count} elements failed: {string.Join(", ", shown)}{more}{never}");
    }
}
