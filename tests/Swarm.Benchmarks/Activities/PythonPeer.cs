using System.Diagnostics;
using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>
/// A Python system, driven through a script. It has namespaces of its own, so it sees only loopback, and all its
/// processes end with it.
/// </summary>
internal sealed class PythonPeer : IAsyncDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private readonly string _folder = Directory.CreateTempSubdirectory("swp-").FullName;
    private readonly Process _process;
    private volatile string _lastError = "";

    private PythonPeer(string name, string script)
    {
        string[] arguments =
        [
            "--map-root-user", "--net", "--pid", "--mount-proc", "--fork", "--kill-child",
            Path.Combine(Tools, "python"), Path.Combine(AppContext.BaseDirectory, script), name, _folder,
        ];
        _process = Process.Start(new ProcessStartInfo("unshare", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder,
            Environment = { ["PATH"] = $"{Tools}:{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin" },
        })!;
        _process.ErrorDataReceived += (_, line) => _lastError = line.Data ?? _lastError;
        _process.BeginErrorReadLine();
    }

    /// <summary>The folder with the Python that has the peers.</summary>
    internal static string Tools { get; } = Path.Combine(BenchSwarm.Artifacts, "peers", "bin");

    internal static async Task<PythonPeer> StartAsync(string name, string script, CancellationToken ct)
    {
        PythonPeer peer = Directory.Exists(Tools) ? new(name, script) : throw new InvalidOperationException(
            $"{name} is not installed; with micromamba on PATH, run scripts/install.sh peers");
        try
        {
            await peer.ReadSecondsAsync(ct);
            return peer;
        }
        catch
        {
            await peer.DisposeAsync();
            throw;
        }
    }

    /// <summary>The seconds from the first submission to the last result.</summary>
    internal Task<double> RunAsync(Workload workload, int count, CancellationToken ct) =>
        RunAsync(workload.Name, count, ct);

    internal async Task<double> RunAsync(string workload, int count, CancellationToken ct)
    {
        await _process.StandardInput.WriteLineAsync($"{workload} {count}".AsMemory(), ct);
        return await ReadSecondsAsync(ct);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<double> ReadSecondsAsync(CancellationToken ct)
    {
        while (await _process.StandardOutput.ReadLineAsync(ct).AsTask().WaitAsync(s_limit, ct) is { } line)
        {
            if (line.StartsWith("= ", StringComparison.Ordinal))
            {
                return double.Parse(line[2..], CultureInfo.InvariantCulture);
            }
        }

        await _process.WaitForExitAsync(ct);
        throw new InvalidOperationException($"the peer has ended: {_lastError}");
    }
}
