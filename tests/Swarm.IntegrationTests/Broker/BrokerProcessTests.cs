using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Identity;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Broker;

/// <summary>The child broker, with the real nats-server.</summary>
public sealed class BrokerProcessTests
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private static readonly CancellationToken None = CancellationToken.None;

    private static string Subject => $"_R_.swarm.{StateFolder.Log}.log.owner.test";

    [RequiresTool("nats-server", "setsid")]
    public async Task It_starts_durable_and_all_its_files_are_synchronous()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();

        BrokerAccess access = await broker.StartAsync(None);
        await PublishAsync(access, "durable");

        Assert.Equal(BrokerDurabilityKind.Proven, access.Durability.Kind);
        string store = Path.Combine(state.Path, "broker", "js");
        string[] blocks = Directory.GetFiles(store, "*.blk", SearchOption.AllDirectories);
        Assert.NotEmpty(blocks);
        if (access.Durability.Text.Contains("attribute", StringComparison.Ordinal))
        {
            Assert.All(
                Directory.GetFileSystemEntries(store, "*", SearchOption.AllDirectories).Append(store),
                path => Assert.True(DurableFolder.IsSynchronous(path), path));
        }
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task Its_log_file_rotates_while_it_runs()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(None);
        string log = Path.Combine(state.Path, "broker", "broker.log");

        File.AppendAllText(log, new string('\n', 17 << 20));
        await Until.HoldsAsync(
            () => new FileInfo(log).Length < 2 << 20, TimeSpan.FromMinutes(1), "it rotates");
        await broker.StopAsync(evenIfUsed: true, None);

        Assert.InRange(new FileInfo(log).Length, 1, 2 << 20);
        Assert.Equal(0, broker.Restarts);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task An_executable_of_another_name_starts()
    {
        await using StateFolder state = new();
        string renamed = Path.Combine(state.Path, "nats-server-2.9");
        File.Copy(RequiresToolAttribute.Find("nats-server")!, renamed);
        BrokerProcess broker = await state.BrokerAsync(new BrokerOptions { Executable = renamed });

        await broker.StartAsync(None);

        Assert.True(Until.IsAlive(broker.Pid!.Value));
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task Concurrent_admissions_need_at_most_two_reloads()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(None);
        string[] names = [.. Enumerable.Range(0, 12).Select(i => $"agent-{i}")];
        List<AgentIdentity> many = [];
        foreach (string name in names)
        {
            many.Add(await state.IdentityAsync(name));
        }

        // Each admission is written to disk first, so they only coincide if the server is stopped meanwhile.
        int pid = broker.Pid!.Value;
        await Until.FrozenAsync(pid);
        Task[] admitted = [.. many.Select(one => broker.AdmitAsync(one.Verdict, None))];
        Signals.Continue(pid);
        await Task.WhenAll(admitted);

        foreach (string name in names)
        {
            await using NatsConnection connection = await ConnectAsync(await state.AccessAsync(broker, name), name);
        }

        string log = await File.ReadAllTextAsync(new BrokerFiles(state.Path).LogFile, None);
        Assert.InRange(log.Split("Reloaded server configuration").Length - 1, 1, 2);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task Files_created_after_a_restart_a_full_block_or_a_limit_change_are_synchronous()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        await PublishAsync(access, "durable");
        await broker.StopAsync(evenIfUsed: true, None);
        BrokerProcess next = await state.BrokerAsync();
        access = await next.StartAsync(None);
        await using NatsConnection connection = await ConnectAsync(access, StateFolder.Owner.Text);
        NatsJSContext context = new(connection);
        StreamConfig config = (await context.GetStreamAsync("TEST", cancellationToken: None)).Info.Config;

        for (int i = 0; i < 6; i++)
        {
            (await context.PublishAsync(Subject, new byte[4 << 20], cancellationToken: None)).EnsureSuccess();
        }

        await context.UpdateStreamAsync(config with { MaxMsgSize = 1_000 }, None);
        string store = access.StoreFolder!;
        string[] blocks = Directory.GetFiles(store, "*.blk", SearchOption.AllDirectories);

        Assert.True(blocks.Length > 1, $"there is only {string.Join(", ", blocks)}");
        if (access.Durability.Text.Contains("attribute", StringComparison.Ordinal))
        {
            Assert.All(
                Directory.GetFileSystemEntries(store, "*", SearchOption.AllDirectories).Append(store),
                path => Assert.True(DurableFolder.IsSynchronous(path), path));
        }
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task An_unresponsive_server_with_unknown_clients_is_not_stopped()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(None);
        int pid = broker.Pid!.Value;
        await Until.FrozenAsync(pid);

        Assert.NotNull(await broker.GetStopRefusalAsync(None));
        await broker.StopAsync(evenIfUsed: false, None);

        Assert.True(Until.IsAlive(pid));
    }

    [Fact]
    public async Task A_hanging_version_check_times_out()
    {
        await using StateFolder state = new();
        string mute = Path.Combine(state.Path, "nats-server");
        await File.WriteAllTextAsync(mute, "#!/bin/sh\nexec sleep 600\n");
        File.SetUnixFileMode(mute, OwnerOnly | UnixFileMode.UserExecute);
        BrokerProcess broker = await state.BrokerAsync(
            new BrokerOptions { Executable = mute, StartLimit = TimeSpan.FromMilliseconds(200) });

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => broker.StartAsync(None));

        Assert.Contains("--version' timed out", refused.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", "setsid", "sh", "sed")]
    public async Task A_server_that_does_not_confirm_that_it_syncs_every_write_is_refused()
    {
        string real = RequiresToolAttribute.Find("nats-server")!;
        await using StateFolder state = new();
        string wrapper = Path.Combine(state.Path, "nats-server");
        await File.WriteAllTextAsync(
            wrapper,
            $"#!/bin/sh\n[ \"$1\" = --version ] && echo 'nats-server: v2.10.27' && exit\n"
            + $"sed -i /sync_interval/d \"$2\"\nexec {real} -c \"$2\"\n",
            None);
        File.SetUnixFileMode(wrapper, OwnerOnly | UnixFileMode.UserExecute);

        BrokerProcess broker = await state.BrokerAsync(new BrokerOptions { Executable = wrapper });
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => broker.StartAsync(None));
        string told = await File.ReadAllTextAsync(Path.Combine(state.Path, "broker", "nats.conf"), None);

        Assert.Equal(ErrorCode.NotDurable, refused.Code);
        Assert.Contains("sync_interval", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("sync_interval", told, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task Only_its_owner_can_read_its_files_and_no_key_is_among_them()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(None);

        string folder = Path.Combine(state.Path, "broker");
        string key = (await File.ReadAllLinesAsync((await state.IdentityAsync("owner")).Folder.KeyFile, None))[1];
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(Path.Combine(folder, "nats.conf")));
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(Path.Combine(folder, "users.jsonl")));
        Assert.Equal(OwnerOnly | UnixFileMode.UserExecute, File.GetUnixFileMode(folder));
        string[] told =
        [
            .. Directory.GetFiles(folder), $"/proc/{broker.Pid}/cmdline", $"/proc/{broker.Pid}/environ",
        ];
        Assert.All(told, file => Assert.DoesNotContain(key, File.ReadAllText(file), StringComparison.Ordinal));
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task It_survives_its_agent_and_is_adopted_by_the_next()
    {
        await using StateFolder state = new();
        BrokerProcess first = await state.BrokerAsync();
        BrokerAccess before = await first.StartAsync(None);
        int pid = first.Pid!.Value;
        await first.DisposeAsync();

        BrokerProcess second = await state.BrokerAsync();
        BrokerAccess after = await second.StartAsync(None);

        Assert.Equal(pid, second.Pid);
        Assert.Equal(before.Url, after.Url);
        Assert.Equal(before.Durability, after.Durability);
    }

    [RequiresTool("nats-server", "setsid")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_setting_that_cannot_be_reloaded_restarts_the_server_and_keeps_its_data()
    {
        await using StateFolder state = new();
        BrokerProcess first = await state.BrokerAsync();
        BrokerAccess before = await first.StartAsync(None);
        await PublishAsync(before, "before");
        int pid = first.Pid!.Value;
        await first.DisposeAsync();

        BrokerProcess second = await state.BrokerAsync(new BrokerOptions { MaxStoreBytes = 256 << 20 });
        BrokerAccess after = await second.StartAsync(None);
        await using NatsConnection connection = await ConnectAsync(after, "reader");
        INatsJSStream stream = await new NatsJSContext(connection).GetStreamAsync("TEST", cancellationToken: None);

        Assert.NotEqual(pid, second.Pid);
        Assert.Equal(before.Url, after.Url);
        Assert.Equal(1, stream.Info.State.Messages);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task It_runs_in_its_own_session()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(None);

        string stat = await File.ReadAllTextAsync($"/proc/{broker.Pid}/stat", None);
        string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');

        Assert.Equal($"{broker.Pid}", fields[3]);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task A_killed_server_restarts_on_its_port_with_its_data()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        await PublishAsync(access, "before");
        int pid = broker.Pid!.Value;
        long killed = TimeProvider.System.GetTimestamp();
        using (Process process = Process.GetProcessById(pid))
        {
            process.Kill();
        }

        await Until.HoldsAsync(() => broker.Restarts == 1, TimeSpan.FromSeconds(10), "the broker is back");
        TimeSpan gone = TimeProvider.System.GetElapsedTime(killed);
        await using NatsConnection connection = await ConnectAsync(access, "reader");
        INatsJSStream stream = await new NatsJSContext(connection).GetStreamAsync("TEST", cancellationToken: None);

        Assert.NotEqual(pid, broker.Pid);
        Assert.Equal(1, stream.Info.State.Messages);
        Assert.True(gone < TimeSpan.FromSeconds(5), $"it took {gone}");
    }

    [RequiresTool("nats-server", "setsid")]
    [Trait("Tier", "Full")]
    public async Task A_frozen_server_is_replaced()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(None);
        int pid = broker.Pid!.Value;

        Assert.Equal(0, Libc.Kill(pid, 19));
        await Until.HoldsAsync(() => broker.Restarts == 1, TimeSpan.FromSeconds(40), "the broker is replaced");

        Assert.NotEqual(pid, broker.Pid);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task It_is_left_running_while_others_use_it_and_names_them()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        int pid = broker.Pid!.Value;
        NatsConnection own = await ConnectAsync(access, StateFolder.Owner.Text);
        NatsConnection other = await ConnectAsync(access, "hpc");

        Assert.Equal(["hpc"], await broker.OtherUsersAsync(None));
        Assert.Contains("hpc", await broker.GetStopRefusalAsync(None), StringComparison.Ordinal);
        await broker.StopAsync(evenIfUsed: false, None);
        Assert.True(Until.IsAlive(pid));
        await other.DisposeAsync();
        await own.DisposeAsync();

        BrokerProcess next = await state.BrokerAsync();
        await next.StartAsync(None);
        await Until.HoldsAsync(
            async () => (await next.OtherUsersAsync(None)).Count == 0,
            TimeSpan.FromSeconds(10),
            "the server has seen the others go");
        await next.StopAsync(evenIfUsed: false, None);
        Assert.Null(next.Pid);
        Assert.False(Until.IsAlive(pid));
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task It_refuses_tmpfs_unless_data_loss_is_accepted()
    {
        Assert.True(Directory.Exists("/dev/shm"));
        await using StateFolder state = new("/dev/shm");

        SwarmException refused =
            await Assert.ThrowsAsync<SwarmException>(async () => await (await state.BrokerAsync()).StartAsync(None));
        BrokerProcess accepting = await state.BrokerAsync(new BrokerOptions { AcceptDataLoss = true });
        BrokerAccess accepted = await accepting.StartAsync(None);

        Assert.Equal(ErrorCode.NotDurable, refused.Code);
        Assert.Contains("--accept-data-loss", refused.Message, StringComparison.Ordinal);
        Assert.Contains("tmpfs", refused.Message, StringComparison.Ordinal);
        Assert.Equal(BrokerDurabilityKind.LossAccepted, accepted.Durability.Kind);
    }

    [Fact]
    public async Task A_missing_server_is_one_line_with_the_remedy()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync(new BrokerOptions { Executable = "/nonexistent/nats-server" });

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => broker.StartAsync(None));

        Assert.Equal(ErrorCode.BrokerUnavailable, refused.Code);
        Assert.Contains("install.sh", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', refused.Message);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task A_port_in_use_is_named()
    {
        await using StateFolder state = new();
        BrokerProcess first = await state.BrokerAsync();
        await first.StartAsync(None);
        await first.StopAsync(evenIfUsed: true, None);
        string port = await File.ReadAllTextAsync(Path.Combine(state.Path, "broker", "port"), None);
        using TcpListener occupant = new(IPAddress.Loopback, int.Parse(port));
        occupant.Start();

        BrokerProcess broker = await state.BrokerAsync();
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => broker.StartAsync(None));

        Assert.Contains($"port {port}", refused.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task A_folder_that_cannot_be_written_is_named()
    {
        await using StateFolder state = new();
        await File.WriteAllTextAsync(Path.Combine(state.Path, "broker"), "in the way", None);

        BrokerProcess broker = await state.BrokerAsync();
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => broker.StartAsync(None));

        Assert.Contains(state.Path, refused.Message, StringComparison.Ordinal);
        Assert.Contains("cannot be written", refused.Message, StringComparison.Ordinal);
    }

    // Otherwise the owner would be locked out when its original certificate expires.
    [RequiresTool("nats-server", "setsid")]
    public async Task Its_owner_keeps_access_after_a_certificate_renewal()
    {
        await using StateFolder state = new();
        AgentIdentity owner = await state.IdentityAsync(StateFolder.Owner.Text);
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(None);

        await state.Swarm.EnrolAsync(StateFolder.Owner.Text, Path.GetDirectoryName(owner.Folder.Folder));
        owner.Refresh();

        string users = new BrokerFiles(state.Path).Users;
        await Until.HoldsAsync(
            () => File.ReadAllText(users).Contains(owner.Verdict.Chain[0].Serial, StringComparison.Ordinal),
            TimeSpan.FromSeconds(10),
            "the broker's users are told by the new certificate");
    }

    private static async Task<NatsConnection> ConnectAsync(BrokerAccess access, string name)
    {
        NatsConnection connection = BrokerClients.Create(access, StateFolder.Owner.Text, name);
        await connection.ConnectAsync();
        return connection;
    }

    private static async Task PublishAsync(BrokerAccess access, string text)
    {
        await using NatsConnection connection = await ConnectAsync(access, "publisher");
        NatsJSContext context = new(connection);
        await context.CreateStreamAsync(new StreamConfig { Name = "TEST", Subjects = [Subject] }, None);
        (await context.PublishAsync(Subject, text, cancellationToken: None)).EnsureSuccess();
    }
}
