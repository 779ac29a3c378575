using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace Swarm.Benchmarks.Selection;

/// <summary>A three-node etcd cluster. Keys are created at the leader through its HTTP gateway.</summary>
internal sealed class EtcdRival : Rival
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(100);

    private readonly RivalProcesses _nodes = new("etcd");
    private readonly HttpClient _http = new();
    private string _leader = "";

    public override async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _nodes.DisposeAsync();
    }

    protected override async Task FormAsync(CancellationToken cancellationToken)
    {
        string[] clients = [.. RivalProcesses.FreePorts().Select(port => $"http://127.0.0.1:{port}")];
        string[] peers = [.. RivalProcesses.FreePorts().Select(port => $"http://127.0.0.1:{port}")];
        string cluster = string.Join(',', peers.Select((peer, i) => $"n{i}={peer}"));
        foreach ((int i, string client) in clients.Index())
        {
            _nodes.Start(
                "--name", $"n{i}", "--data-dir", _nodes.FolderOf(i),
                "--listen-client-urls", client, "--advertise-client-urls", client,
                "--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
                "--initial-cluster", cluster, "--initial-cluster-state", "new", "--log-level", "error");
        }

        long began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < s_limit)
        {
            foreach (string client in clients)
            {
                if (await IsLeaderAsync(client, cancellationToken))
                {
                    _leader = client;
                    return;
                }
            }

            await Task.Delay(s_pollInterval, cancellationToken);
        }

        throw new TimeoutException($"etcd had no leader in {s_limit.TotalSeconds} s; {_nodes.LastOutput()}");
    }

    protected override async Task CreateAsync(string key, CancellationToken cancellationToken)
    {
        string name = Convert.ToBase64String(Encoding.UTF8.GetBytes(key));
        object request = new
        {
            compare = new[] { new { target = "CREATE", key = name, create_revision = "0" } },
            success = new[] { new { request_put = new { key = name, value = name } } },
        };
        JsonElement answer = await PostAsync($"{_leader}/v3/kv/txn", request, cancellationToken);
        if (!answer.TryGetProperty("succeeded", out JsonElement succeeded) || !succeeded.GetBoolean())
        {
            throw new InvalidOperationException($"etcd did not create {key}: {answer}");
        }
    }

    private async Task<bool> IsLeaderAsync(string client, CancellationToken cancellationToken)
    {
        try
        {
            JsonElement status = await PostAsync($"{client}/v3/maintenance/status", new { }, cancellationToken);
            return status.TryGetProperty("leader", out JsonElement leader)
                && leader.GetString() == status.GetProperty("header").GetProperty("member_id").GetString();
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private async Task<JsonElement> PostAsync(string url, object request, CancellationToken cancellationToken)
    {
        using HttpResponseMessage answer = await _http.PostAsJsonAsync(url, request, cancellationToken);
        answer.EnsureSuccessStatusCode();
        return await answer.Content.ReadFromJsonAsync<JsonElement>(cancellationToken);
    }
}
