using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Writes a result as a JSON file, and its large arrays and files into the folder beside that.</summary>
internal sealed class ResultWriter(string folder, string name) : ValueSink
{
    // The files of one result that were in one folder stay together, such as a file and its index.
    private readonly Dictionary<string, int> _folders = [];
    private readonly List<string> _moved = [];
    private int _attachments;

    /// <summary>The folder whose new files are moved, and not copied; null for none.</summary>
    internal CallFolder? Scratch { get; set; }

    /// <summary>Takes the value in place of its file; null for none.</summary>
    internal AnswerStream? Answer { get; set; }

    /// <summary>Writes a value, or nothing if its type is <c>void</c>.</summary>
    internal void WriteValue(object? value, Type type)
    {
        if (type != typeof(void))
        {
            WriteFile(name, writer => WriteAliases(WriteOne(writer, value, type).AliasesAt()));
        }
    }

    /// <summary>
    /// Writes each item as soon as it is computed, because the next call may reuse the name of a file.
    /// </summary>
    internal void WriteList(IEnumerable<object?> items, Type type) => WriteFile(name, writer =>
    {
        List<JsonNode> aliases = [];
        writer.WriteStartArray();
        foreach ((int index, object? item) in items.Index())
        {
            aliases.AddRange(WriteOne(writer, item, type).AliasesAt(index));
        }

        writer.WriteEndArray();
        WriteAliases([.. aliases]);
    });

    // Otherwise the activity does not declare their folder as an output.
    internal override bool MayAttach(Type type) => ValueContracts.MayHaveAttachments(type);

    internal override string AddArray(Array array)
    {
        string path = Prepare($"{++_attachments}.npy");
        using FileStream file = new(Path.Combine(folder, path), FileMode.Create, FileAccess.Write, FileShare.Read, 0);
        NpyFile.Write(array, file.Write);
        return path;
    }

    internal override string AddFile(object file)
    {
        string source = file switch
        {
            FileInfo info => info.FullName,
            UserFile user => user.Path,
            PythonObject pickle => pickle.Path,
            Output output => output.Path,
            StepFile written => written.Path,
            _ => ((Input)file).Path,
        };
        if (!File.Exists(source))
        {
            throw new FileNotFoundException($"The result names '{source}', which is not a file. Write it first.");
        }

        string from = Path.GetDirectoryName(source)!;
        int number = _folders.TryGetValue(from, out int known) ? known : _folders[from] = ++_attachments;
        string path = Prepare($"{number}/{Path.GetFileName(source)}");
        File.Delete(Path.Combine(folder, path));
        if (Scratch?.HasMade(source) == true
            && Link(Encoding.UTF8.GetBytes($"{source}\0"), Encoding.UTF8.GetBytes($"{folder}/{path}\0")) == 0)
        {
            _moved.Add(source);
        }
        else
        {
            File.Copy(source, Path.Combine(folder, path));
        }

        return path;
    }

    [DllImport("libc", EntryPoint = "link")]
    private static extern int Link(byte[] existing, byte[] added);

    [DllImport("libc", EntryPoint = "unlink")]
    private static extern int Unlink(byte[] path);

    // A moved file keeps its old name until the end, because the result may name it again.
    private WrittenValue WriteOne(Utf8JsonWriter writer, object? value, Type type)
    {
        WrittenValue written = Write(writer, value, type);
        _moved.ForEach(path => _ = Unlink(Encoding.UTF8.GetBytes($"{path}\0")));
        _moved.Clear();
        _folders.Clear();
        return written;
    }

    private string Prepare(string attachment)
    {
        string path = $"{ValueFiles.Attachments}/{attachment}";
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(folder, path))!);
        return path;
    }

    private void WriteAliases(JsonNode[] aliases)
    {
        if (aliases.Length > 0)
        {
            WriteFile(Prepare(Path.GetFileName(ValueFiles.Aliases)), writer => new JsonArray(aliases).WriteTo(writer));
        }
    }

    private void WriteFile(string path, Action<Utf8JsonWriter> write)
    {
        AnswerStream? answer = path == name ? Answer : null;
        answer?.Path = Path.Combine(folder, path);
        using Stream file = answer ?? (Stream)File.Create(Path.Combine(folder, path), 1 << 16);
        using (Utf8JsonWriter writer = new(new StreamBuffer(file), ValueContracts.WriterOptions))
        {
            write(writer);
        }

        file.WriteByte((byte)'\n');
    }
}
