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
    private int _changed;
    private int _answered = -1;
    private byte[] _answer = [];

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

    private void Serve(NetworkStream link)
    {
        link.Write([.. BitConverter.GetBytes(_changed), .. BitConverter.GetBytes(_answered)]);
        using BinaryReader request = new(link, Encoding.UTF8, leaveOpen: true);
        (int index, bool isChange, bool hasFiles) = (request.ReadInt32(), request.ReadBoolean(), request.ReadBoolean());
        byte[] text = new byte[request.ReadInt32()];
        link.ReadExactly(text);
        bool hasFailed = false;
        if (index == _answered)
        {
            link.CopyTo(Stream.Null);
        }
        else
        {
            string[] inputs = Receive(link, hasFiles);
            _state.Save(_changed);
            (_changed, _answered) = (isChange ? index : _changed, -1);
            string[] printed = [Redirect(1), Redirect(2)];
            hasFailed = !Call([.. Encoding.UTF8.GetString(text).Split('\0').Skip(1).Select(one => one.Split('=', 2))]);
            _ = Duplicate(_streams[0], 1) + Duplicate(_streams[1], 2);
            IEnumerable<string> empty = printed.Where(path => new FileInfo(path) is { Exists: true, Length: 0 });
            Array.ForEach([.. inputs.Where(File.Exists), .. empty], File.Delete);
            _answered = hasFailed ? -1 : index;
        }

        string[] files = FolderArchive.EntriesOf(Folder);
        link.Write([hasFailed ? (byte)1 : (byte)0, files is [] ? (byte)0 : (byte)1, .. _answer]);
#pragma warning disable VSTHRD002 // The process has nothing else to do.
        FolderArchive.WriteAsync(Folder, files, link, default).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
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
        _answered = -1;
        if (Directory.Exists(Folder))
        {
            Directory.Delete(Folder, recursive: true);
        }

        Directory.CreateDirectory(Folder);
        if (hasFiles)
        {
            TarFile.ExtractToDirectory(link, Folder, overwriteFiles: true);
            link.ReadExactly(new byte[1]);
            link.CopyTo(Stream.Null);
        }

        return Directory.GetFiles(Folder, "*", SearchOption.AllDirectories);
    }

    private bool Call(string[][] variables)
    {
        variables = [.. variables, ["SWARM_OUTPUTDIR", Folder]];
        Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], variable[1]));
        Environment.CurrentDirectory = Folder;
        using AnswerStream? value =
            Environment.GetEnvironmentVariable(FunctionCalls.AnswerVariable) is null ? null : new();
        bool isDone = HasSameCode() && CallRun.Run(code, value, service) == 0;
        _answer = isDone && value?.Answer is [1, ..] answer ? answer : [0, 0, 0];
        Environment.CurrentDirectory = _home;
        Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], null));
        return isDone;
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
}
