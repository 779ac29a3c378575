using System.Diagnostics;
using System.Globalization;
using Swarm.Tests;

namespace Swarm.Benchmarks.Activities;

/// <summary>Dask distributed: a scheduler, two single-threaded workers, and a client driven through stdin.</summary>
internal sealed class DaskBaseline : IAsyncDisposable
{
    private const string Python = "/usr/bin/python3";

    // Each input line is a command and a count. Each reply is wall and CPU seconds, or latencies in ms.
    private const string Client =
        """
        import sys, time, resource, numpy
        from distributed import Client
        client = Client(sys.argv[1], set_as_default=False)
        client.wait_for_workers(2)
        def nothing(i): return i
        def cpu():
            u = resource.getrusage(resource.RUSAGE_SELF)
            return u.ru_utime + u.ru_stime
        client.gather(client.map(nothing, range(500), pure=False))
        print("ready", flush=True)
        for line in sys.stdin:
            what, count = line.split()
            start, used = time.perf_counter(), cpu()
            if what == "map":
                client.gather(client.map(nothing, range(int(count)), pure=False))
                print(time.perf_counter() - start, cpu() - used, flush=True)
            elif what == "pass":
                first, second = client.scheduler_info()["workers"]
                made = client.submit(numpy.random.random, int(count), pure=False, workers=[first])
                client.submit(numpy.sum, made, workers=[second]).result()
                print(time.perf_counter() - start, flush=True)
            elif what == "chain":
                last = 0
                for i in range(int(count)):
                    last = client.submit(nothing, last, pure=False)
                last.result()
                print(time.perf_counter() - start, flush=True)
            else:
                times = []
                for i in range(int(count)):
                    start = time.perf_counter()
                    client.submit(nothing, i, pure=False).result()
                    times.append((time.perf_counter() - start) * 1e3)
                print(*times, flush=True)
        """;

    private readonly List<Process> _servers = [];
    private Process? _client;

    internal static async Task<DaskBaseline> StartAsync(CancellationToken ct)
    {
        DaskBaseline dask = new();
        try
        {
            int port = LoopbackPort.Reserve();
            string address = $"tcp://127.0.0.1:{port}";
            dask.Serve("scheduler", "--host", "127.0.0.1", "--port", $"{port}", "--no-dashboard");
            for (int i = 0; i < 2; i++)
            {
                dask.Serve("worker", address, "--nthreads", "1", "--no-nanny", "--no-dashboard", "--memory-limit",
                    "1GiB");
            }

            dask._client = Process.Start(new ProcessStartInfo(Python, ["-c", Client, address])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            dask._client.BeginErrorReadLine();
            string? ready = await dask._client.StandardOutput.ReadLineAsync(ct).AsTask()
                .WaitAsync(TimeSpan.FromSeconds(60), ct);
            return ready == "ready" ? dask : throw new InvalidOperationException("the Dask client did not start");
        }
        catch
        {
            await dask.DisposeAsync();
            throw;
        }
    }

    /// <summary>A map of no-ops and the gathering of their results.</summary>
    internal async Task<Trial> MapAsync(int count, CancellationToken ct)
    {
        double servers = ProcessTimes.CpuSeconds(_servers.Select(server => server.Id));
        double[] answer = await AskAsync($"map {count}", ct);
        return new Trial(count, answer[0], answer[1] + ProcessTimes.CpuSeconds(_servers.Select(server =>
            server.Id)) - servers);
    }

    /// <summary>The latencies of single no-ops from submission to result, in milliseconds.</summary>
    internal Task<double[]> SubmitAsync(int count, CancellationToken ct) => AskAsync($"submit {count}", ct);

    /// <summary>The seconds to make random numbers on one worker and sum them on the other.</summary>
    internal async Task<double> PassAsync(int numbers, CancellationToken ct) =>
        (await AskAsync($"pass {numbers}", ct))[0];

    /// <summary>The seconds for a chain of no-ops, each of which takes the result of the one before.</summary>
    internal async Task<double> ChainAsync(int count, CancellationToken ct) =>
        (await AskAsync($"chain {count}", ct))[0];

    public async ValueTask DisposeAsync()
    {
        foreach (Process process in _servers.Append(_client).OfType<Process>().Reverse())
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            process.Dispose();
        }
    }

    private async Task<double[]> AskAsync(string line, CancellationToken ct)
    {
        await _client!.StandardInput.WriteLineAsync(line.AsMemory(), ct);
        await _client.StandardInput.FlushAsync(ct);
        string? answer = await _client.StandardOutput.ReadLineAsync(ct);
        return [.. (answer ?? throw new InvalidOperationException("the Dask client ended")).Split(' ')
            .Select(word => double.Parse(word, CultureInfo.InvariantCulture))];
    }

    private void Serve(params string[] args)
    {
        Process server = Process.Start(new ProcessStartInfo(Python, ["/usr/bin/dask", .. args])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            WorkingDirectory = Path.GetTempPath(),
        })!;
        server.BeginErrorReadLine();
        server.BeginOutputReadLine();
        _servers.Add(server);
    }
}
