using System.Diagnostics;
using System.Formats.Tar;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Runs one call after the other on the object of a C# service (docs/design/services.md).</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ServiceServer(CodeContext code, object service)
{
    private const string CallFolder = ".swarm-call";

    private readonly string _home = Environment.CurrentDirectory;
    private readonly string? _code = Environment.GetEnvironmentVariable(FunctionCalls.CodeVariable)?.Split('-')[0];
    private readonly int[] _streams = [Duplicate(1), Duplicate(2)];
    private readonly ServiceState _state = new(service, Environment.CurrentDirectory);
    private readonly SortedDictionary<int, Answer> _answers = [];
    private int _changed;

    private string Folder => Path.Combine(_home, CallFolder);

    /// <summary>Serves until a signal ends the process.</summary>
    internal void Run()
    {
        _changed = _state.Restore();
        using PosixSignalRegistration stop = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => DisposeObject());
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(ServiceUse.Socket));
        File.SetUnixFileMode(ServiceUse.Socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        listener.Listen();
        while (true)
        {
            try
            {
                using NetworkStream link = new(listener.Accept(), ownsSocket: true);
                Serve(link);
            }
            catch (IOException gone) when (gone is EndOfStreamException || gone.InnerException is SocketException)
            {
                // The agent has only looked, or asks again after its restart.
            }
        }
    }

    [DllImport("libc", EntryPoint = "dup")]
    private static extern int Duplicate(int descriptor);

    [DllImport("libc", EntryPoint = "dup2")]
    private static extern int Duplicate(int from, int to);

    private static long PeakBytes()
    {
        using Process self = Process.GetCurrentProcess();
        return self.PeakWorkingSet64;
    }

    private void Serve(NetworkStream link)
    {
        using BinaryReader request = new(link, Encoding.UTF8, leaveOpen: true);
        (int index, int attempt) = (request.ReadInt32(), request.ReadInt32());
        Answer? answer = _answers.GetValueOrDefault(index) is { } kept && (kept.Failed ?? attempt) == attempt
            ? kept : null;
        link.Write(BitConverter.GetBytes(answer?.Seen ?? _changed));
        (int firstOpen, bool isChange, bool hasFiles) =
            (request.ReadInt32(), request.ReadBoolean(), request.ReadBoolean());
        byte[] text = new byte[request.ReadInt32()];
        link.ReadExactly(text);
        if (answer is null)
        {
            string[] inputs = Receive(link, hasFiles);
            ForgetOthers(firstOpen, index);
            _state.Save(_changed, firstOpen);
            answer = _answers[index] = Run(index, attempt, Encoding.UTF8.GetString(text), inputs);
            _changed = isChange ? index : _changed;
        }

        link.CopyTo(Stream.Null);
        link.Write(answer.Head);
#pragma warning disable VSTHRD002 // The process has nothing else to do.
        FolderArchive.WriteAsync(FolderOf(index), answer.Files, link, default).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }

    private string FolderOf(int index) => $"{Folder}-{index}";

    // The log has the earlier results, and the later ones have seen a state without this call.
    private void ForgetOthers(int firstOpen, int index)
    {
        foreach (int other in _answers.Keys.Where(one => one < firstOpen || one >= index).ToArray())
        {
            if (_answers.Remove(other, out Answer? old) && old.Files is not [])
            {
                Directory.Delete(FolderOf(other), recursive: true);
            }
        }
    }

    private Answer Run(int index, int attempt, string variables, string[] inputs)
    {
        string[] printed = [Redirect(1), Redirect(2)];
        TimeSpan before = Environment.CpuUsage.TotalTime;
        byte[]? value = Call([.. variables.Split('\0').Skip(1).Select(one => one.Split('=', 2))]);
        long cpuMicros = (long)(Environment.CpuUsage.TotalTime - before).TotalMicroseconds;
        _ = Duplicate(_streams[0], 1) + Duplicate(_streams[1], 2);
        IEnumerable<string> empty = printed.Where(path => new FileInfo(path) is { Exists: true, Length: 0 });
        Array.ForEach([.. inputs.Where(File.Exists), .. empty], File.Delete);
        string[] files = [];
        if (FolderArchive.EntriesOf(Folder) is not [])
        {
            Directory.Move(Folder, FolderOf(index));
            files = FolderArchive.EntriesOf(FolderOf(index));
        }

        byte[] head =
        [
            .. BitConverter.GetBytes(value is null), .. BitConverter.GetBytes(files is not []),
            .. BitConverter.GetBytes(cpuMicros), .. BitConverter.GetBytes(PeakBytes()), .. value ?? [0, 0, 0],
        ];
        return new Answer(_changed, value is null ? attempt : null, head, files);
    }

    // A file takes what the call prints, also while its agent restarts. Returns its path.
    private string Redirect(int stream)
    {
        string path = Path.Combine(Folder, $"{ServiceUse.Printed}{stream}");
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
        _ = Duplicate((int)file.DangerousGetHandle(), stream);
        return path;
    }

    // Returns the paths of the files.
    private string[] Receive(NetworkStream link, bool hasFiles)
    {
        if (Directory.Exists(Folder) && Directory.EnumerateFileSystemEntries(Folder).Any())
        {
            Directory.Delete(Folder, recursive: true);
        }

        Directory.CreateDirectory(Folder);
        if (hasFiles)
        {
            TarFile.ExtractToDirectory(link, Folder, overwriteFiles: true);
            link.ReadExactly(new byte[1]);
        }

        return Directory.GetFiles(Folder, "*", SearchOption.AllDirectories);
    }

    // Returns the part of the answer with the value; null after a failure.
    private byte[]? Call(string[][] variables)
    {
        variables = [.. variables, ["SWARM_OUTPUTDIR", Folder]];
        Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], variable[1]));
        Environment.CurrentDirectory = Folder;
        using AnswerStream? value =
            Environment.GetEnvironmentVariable(FunctionCalls.AnswerVariable) is null ? null : new();
        bool isDone = HasSameCode() && CallRun.Run(code, value, service) == 0;
        Environment.CurrentDirectory = _home;
        Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], null));
        return !isDone ? null : value?.Answer is [1, ..] answer ? answer : [0, 0, 0];
    }

    private bool HasSameCode()
    {
        bool isSame = Environment.GetEnvironmentVariable(FunctionCalls.CodeVariable)?.Split('-')[0] == _code;
        if (!isSame)
        {
            Console.Error.WriteLine("The program has changed since its service started. Run it with --continue.");
        }

        return isSame;
    }

    private void DisposeObject()
    {
        if (service is IAsyncDisposable later)
        {
#pragma warning disable VSTHRD002 // The process ends when this returns.
            later.DisposeAsync().AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
        else
        {
            (service as IDisposable)?.Dispose();
        }
    }

    /// <summary>The end of a call, which is kept until the log has it.</summary>
    /// <param name="Seen">The last call before it that may have changed the object.</param>
    /// <param name="Failed">Its attempt if that has failed, because another must run again; else null.</param>
    /// <param name="Head">What is sent before the files.</param>
    /// <param name="Files">The files that it has written.</param>
    private sealed record Answer(int Seen, int? Failed, byte[] Head, string[] Files);
}
