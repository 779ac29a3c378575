using System.Globalization;
using System.Text;
using Swarm.Model;

namespace Swarm.Plugins.Map;

/// <summary>
/// What became of each element, in a file of the working directory: <c>elements.tsv</c>. It grows while the map runs,
/// tells a later attempt what need not run again, and may be declared as an output.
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

    /// <summary>Begins a journal, or goes on with that of an earlier attempt.</summary>
    internal ElementJournal(string folder, int count)
        : this(Path.Combine(folder, FileName), OpenOwn(Path.Combine(folder, FileName)), count)
    {
    }

    /// <summary>The same in a file that is open, and is closed with this.</summary>
    internal ElementJournal(string path, Stream file, int count)
    {
        (_path, _file, _count) = (path, file, count);

        // Whoever wrote it may have been ended inside a line, which would swallow the next one.
        string text = Text();
        Append(text.Length == 0 ? Head + "\n" : text.EndsWith('\n') ? "" : "\n");
        Read();
    }

    /// <summary>The file.</summary>
    internal string FilePath => _path;

    /// <summary>How many elements there are.</summary>
    internal int Count => _count;

    /// <summary>The elements that have not ended well yet.</summary>
    internal IReadOnlyList<int> Open =>
        [.. Enumerable.Range(0, _count).Where(index => !(_ends.TryGetValue(index, out ElementEnd end) && end.IsDone))];

    /// <summary>How far it is.</summary>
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

    /// <summary>Notes the end of an element, once if it ended well.</summary>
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

    /// <summary>Reads what others have noted.</summary>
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

    // The folder is the elements' too: a link that one of them left must not lead the agent out of a sandbox, so the
    // file is opened once, and never by a link. Without a buffer, each end has left this process when it is noted: a
    // full disk is told then, and who is killed forgets none. A power cut may: see EarlierElements.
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

    /// <summary>How the whole of it ended.</summary>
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
