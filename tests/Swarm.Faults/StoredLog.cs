using System.Formats.Tar;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NATS.Client.Core;
using NATS.Client.JetStream;
using Swarm.Protocol.V1;

namespace Swarm.Faults;

/// <summary>
/// The log as stored on the broker's disk after a run. A private server reads a copy, so no agent is involved and no
/// key is needed.
/// </summary>
internal sealed class StoredLog
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(20);

    private readonly List<(string Author, PoolEntry Entry)> _entries = [];

    /// <summary>Every entry with its author, in the order of the log.</summary>
    internal IReadOnlyList<(string Author, PoolEntry Entry)> Entries => _entries;

    /// <summary>Reads the log from a store that is no longer in use.</summary>
    internal static async Task<StoredLog> ReadAsync(string store, string folder)
    {
        string copy = Path.Combine(folder, $"log-of-{Path.GetFileName(store)}");
        await SystemTool.RunAsync("cp", "-r", "--sparse=always", store, copy);
        return await ServeAsync(copy, "nats-server", Accounts(copy), _ => Task.CompletedTask);
    }

    /// <summary>Reads the log from a backup, because a single server cannot open the store of a replica.</summary>
    internal static Task<StoredLog> ReadBackupAsync(string backup) =>
        ServeAsync($"{backup}.store", RequiresToolAttribute.ReplicatingNats, "", url => RestoreAsync(backup, url));

    private static async Task RestoreAsync(string backup, string url)
    {
        string folder = Directory.CreateDirectory($"{backup}.files").FullName;
        await TarFile.ExtractToDirectoryAsync(backup, folder, overwriteFiles: false);
        JsonNode log =
            JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "manifest.json")))!["streams"]![0]!;
        log["config"]!["num_replicas"] = 1;
        string name = (string)log["config"]!["name"]!;
        await using NatsConnection connection = new(new NatsOpts { Url = url, RequestTimeout = s_limit });
        NatsMsg<string> accepted =
            await connection.RequestAsync<string, string>($"$JS.API.STREAM.RESTORE.{name}", log.ToJsonString());
        string subject = (string)JsonNode.Parse(accepted.Data!)!["deliver_subject"]!;
        foreach (byte[] chunk in (await File.ReadAllBytesAsync(Path.Combine(folder, name))).Chunk(1 << 17).Append([]))
        {
            await connection.RequestAsync<byte[], byte[]>(subject, chunk);
        }
    }

    private static async Task<StoredLog> ServeAsync(
        string copy, string tool, string accounts, Func<string, Task> prepare)
    {
        string config = $"{copy}.conf";
        File.WriteAllText(
            config,
            $$"""
            listen: "127.0.0.1:-1"
            jetstream { store_dir: "{{copy}}" }
            {{accounts}}
            """);
        await using ChildProgram server = ChildProgram.Start(
            [RequiresToolAttribute.Find(tool)!, "-c", config], AmbientEnvironment.Variables);
        int port = 0;
        await Until.HoldsAsync(
            () => (port = PortOf(server.Error)) > 0, s_limit, "a server shows the log that was left");
        await prepare($"nats://127.0.0.1:{port}");
        return await ReadAsync($"nats://127.0.0.1:{port}");
    }

    /// <summary>Reads the log of a running broker.</summary>
    internal static async Task<StoredLog> ReadAsync(string url)
    {
        StoredLog log = new();
        await log.FillAsync(url);
        return log;
    }

    /// <summary>
    /// The agents that reported success for an attempt. The replicated state may have rejected some of them.
    /// </summary>
    internal IReadOnlyList<string> FinishersOf(string campaign, int index, long attempt) =>
    [
        .. from logged in _entries
           let remote = logged.Entry.DelegationsReported
           let finished = remote?.Results ?? logged.Entry.Finished
           where finished is not null
           from run in finished.Runs
           where finished.Campaigns[run.Campaign] == campaign && run.Index == index
               && run.Attempt == attempt && run.Outcome.KindCase == ActivityOutcome.KindOneofCase.Succeeded
           select remote is null ? logged.Author : $"site:{remote.Site}",
    ];

    private async Task FillAsync(string url)
    {
        using CancellationTokenSource late = new(s_limit);
        await using NatsConnection connection = new(new NatsOpts { Url = url });
        NatsJSContext context = new(connection);
        string name = await context.ListStreamNamesAsync(cancellationToken: late.Token)
            .SingleAsync(stream => stream.StartsWith("SWARM_LOG_", StringComparison.Ordinal), late.Token);
        INatsJSStream stream = await context.GetStreamAsync(name, cancellationToken: late.Token);
        ulong last = stream.Info.State.LastSeq;
        INatsJSConsumer consumer = await stream.CreateOrderedConsumerAsync(cancellationToken: late.Token);
        await foreach (INatsJSMsg<byte[]> message in consumer.ConsumeAsync<byte[]>(cancellationToken: late.Token))
        {
            _entries.Add((message.Subject.Split('.')[^2], PoolEntry.Parser.ParseFrom(message.Data ?? [])));
            if (message.Metadata?.Sequence.Stream >= last)
            {
                return;
            }
        }

        // The consumer ends without an error when it is canceled.
        throw new TimeoutException($"only {_entries.Count} of {last} entries of {name} were read in time");
    }

    // The server ignores the store of a non-default account unless that account is configured.
    private static string Accounts(string store)
    {
        string[] names =
        [
            .. Directory.EnumerateDirectories(Path.Combine(store, "jetstream")).Select(path => Path.GetFileName(path))
                .Where(name => name is not "$G" and not "$SYS"),
        ];
        return names.Length == 0
            ? ""
            : $$"""
              accounts { {{names[0]}} { jetstream: enabled, users: [ { user: "reader", password: "reader" } ] } }
              no_auth_user: "reader"
              """;
    }

    private static int PortOf(IReadOnlyList<string> logged) => logged
        .Select(line => Regex.Match(line, @"Listening for client connections on \S+:(\d+)"))
        .Where(match => match.Success)
        .Select(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))
        .FirstOrDefault();
}
