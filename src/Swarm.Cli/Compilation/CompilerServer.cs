using System.Net.Sockets;
using System.Text;
using Swarm.Cli.Agent;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Compilation;

/// <summary>
/// The compiler's process. It answers its parent, and then stays resident for the same user's next commands, because
/// starting Roslyn takes many times as long as compiling a campaign.
/// </summary>
/// <remarks>
/// It cannot give a stale result: each request has all its sources, and each build of Swarm has a socket of its own.
/// It may end at any time, since a command that gets no answer starts another.
/// The socket is a file of the user's, because a sandboxed step could take the name of an abstract socket.
/// </remarks>
internal static class CompilerServer
{
    /// <summary>How long either side gives a request on the socket. The command then starts its own compiler.</summary>
    internal static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_socketCheck = TimeSpan.FromSeconds(2);

    /// <summary>The socket of this installation's compiler on this host. Hosts may share the folder.</summary>
    internal static string SocketIn(string cacheFolder)
    {
        string key = string.Join('\0', Environment.MachineName, AppContext.BaseDirectory, AssemblyFile.BuildOfSwarm());
        return Path.Combine(cacheFolder, "compilers", Digest.Of(Encoding.UTF8.GetBytes(key)).ToString()[^16..]);
    }

    /// <summary>Does the process's work, and returns its exit code.</summary>
    internal static int Run(TimeProvider time)
    {
        (CSharpSource[] sources, string? cacheFolder) = CompilerMessages.ReadRequest(Console.OpenStandardInput());
        string? path = cacheFolder is null ? null : SocketIn(cacheFolder);
        Socket? listener;
        using (StartupProfile.Start(CompilerProcess.Verb, cacheFolder))
        {
            CompilerOutput output;
            try
            {
                output = BuiltInCompiler.CompileProgram(sources, CancellationToken.None);
            }
            catch (HostConfigurationException incomplete)
            {
                Console.Error.Write(incomplete.Message);
                return ExitCode.HostUnfit;
            }

            listener = path is null ? null : TryListen(path);
            Daemonizer.LeaveCaller();
            CompilerMessages.SendReply(Console.OpenStandardOutput(), output);
        }

        using (listener)
        {
            if (listener is not null)
            {
                Serve(listener, path!, time);
            }
        }

        return ExitCode.Done;
    }

    /// <summary>Takes the socket over, from a compiler that may be frozen or dead. Null if that is refused.</summary>
    internal static Socket? TryListen(string path)
    {
        Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // Disposing a socket deletes the name that it was bound to, which by then could be a successor's.
            string own = $"{path}.{Path.GetRandomFileName()[..8]}";
            OwnerOnly.CreateFolder(Path.GetDirectoryName(path)!);
            listener.Bind(new UnixDomainSocketEndPoint(own));
            OwnerOnly.Restrict(own);
            listener.Listen();
            File.Move(own, path, overwrite: true);
            return listener;
        }
        catch (Exception refused) when (
            refused is SocketException or ArgumentOutOfRangeException or IOException or UnauthorizedAccessException)
        {
            listener.Dispose();
            return null;
        }
    }

    /// <summary>Answers requests in turn, until it is idle, or its socket or its installation is gone.</summary>
    internal static void Serve(Socket listener, string path, TimeProvider time)
    {
        long lastRequest = time.GetTimestamp();
        while (true)
        {
            if (listener.Poll(s_socketCheck, SelectMode.SelectRead))
            {
                using Socket caller = listener.Accept();
                if (TryAnswer(caller, time))
                {
                    lastRequest = time.GetTimestamp();
                }
            }
            else if (SocketPeer.OfListener(path)?.ProcessId != Environment.ProcessId)
            {
                return;
            }
            else if (time.GetElapsedTime(lastRequest) >= s_idleTimeout || !File.Exists(AssemblyFile.PathOf("swarm")))
            {
                File.Delete(path);
                return;
            }
        }
    }

    private static bool TryAnswer(Socket caller, TimeProvider time)
    {
        if (!SocketPeer.Of(caller).IsSameUser)
        {
            return false;
        }

        try
        {
            caller.ReceiveTimeout = caller.SendTimeout = (int)RequestTimeout.TotalMilliseconds;
            using NetworkStream stream = new(caller);
            CSharpSource[] sources = CompilerMessages.ReadRequest(stream).Sources;

            // Roslyn does not notice a cancellation everywhere, and nobody waits for the result any longer.
            using ITimer limit = time.CreateTimer(
                _ => Environment.Exit(ExitCode.Failed), null, RequestTimeout, Timeout.InfiniteTimeSpan);
            CompilerMessages.SendReply(stream, BuiltInCompiler.CompileProgram(sources, CancellationToken.None));
            return true;
        }
        catch (IOException)
        {
            // The caller has left, or only looked who listens.
            return false;
        }
    }
}
