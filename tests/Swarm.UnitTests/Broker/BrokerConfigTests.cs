using System.Net;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Tls;
using Swarm.Model;
using Swarm.UnitTests.Architecture;
using Swarm.UnitTests.Security;
using Xunit;

namespace Swarm.UnitTests.Broker;

/// <summary>Broker configuration, version parsing and durability checks that need no running broker.</summary>
public sealed class BrokerConfigTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Theory]
    [InlineData("nats-server: v2.9.10\n", "2.9.10", false)]
    [InlineData("nats-server: v2.10.27", "2.10.27", true)]
    [InlineData("nats-server: v2.11.0-RC.1", "2.11.0", true)]
    public void The_version_determines_support_for_sync_always(string output, string version, bool always)
    {
        Version? read = BrokerExecutable.ReadVersion(output);

        Assert.Equal(Version.Parse(version), read);
        Assert.Equal(always, new BrokerExecutable("nats-server", read!).SupportsSyncAlways);
    }

    [Theory]
    [InlineData("")]
    [InlineData("something else")]
    [InlineData("nats-server: vX")]
    public void Unrecognized_output_has_no_version(string output) => Assert.Null(BrokerExecutable.ReadVersion(output));

    [Theory]
    [InlineData(null, "2.15.1", "own")]
    [InlineData("2.9.10", null, "host")]
    [InlineData("2.9.10", "2.15.1", "own")]
    [InlineData("2.15.4", "2.15.1", "host")]
    [InlineData("2.10.27", "broken", "host")]
    [InlineData("2.8.4", "2.15.1", "own")]
    public async Task The_newer_of_the_hosts_server_and_the_one_beside_swarm_runs(
        string? ofHost, string? own, string expected)
    {
        DirectoryInfo root = Directory.CreateTempSubdirectory("swarm-search-");
        try
        {
            string[] found = BrokerOptions.Search(Provide("host", ofHost), Provide("own", own));

            BrokerExecutable chosen =
                await BrokerExecutable.NewestAsync(found, TimeSpan.FromMinutes(1), CancellationToken.None);

            Assert.Equal($"{root}/{expected}/nats-server", chosen.Path);
        }
        finally
        {
            root.Delete(recursive: true);
        }

        string Provide(string name, string? version)
        {
            string folder = root.CreateSubdirectory(name).FullName;
            if (version is not null)
            {
                File.WriteAllText($"{folder}/nats-server", $"#!/bin/sh\necho nats-server: v{version}\n");
                File.SetUnixFileMode($"{folder}/nats-server", UnixFileMode.UserRead | UnixFileMode.UserExecute);
            }

            return folder;
        }
    }

    [Fact]
    public async Task The_configuration_names_its_users_and_quotes_paths()
    {
        BrokerEndpoint endpoint = await CreateEndpointAsync();
        BrokerUser user = BrokerUser.Of((await _swarm.EnrolAsync("hpc")).Verdict);
        BrokerFiles files = new("/state/a \"b\" \\c");
        string text = new BrokerConfig(endpoint, 20_001, SyncAlways: true, MaxStoreBytes: 7, [user]).Render(files);

        Assert.Contains("listen: \"127.0.0.1:20001\"", text, StringComparison.Ordinal);
        Assert.Contains("http: \"127.0.0.1:-1\"", text, StringComparison.Ordinal);
        Assert.Contains("store_dir: \"/state/a \\\"b\\\" \\\\c/broker/js\"", text, StringComparison.Ordinal);
        Assert.Contains("  max_file: 7\n  sync_interval: always\n}", text, StringComparison.Ordinal);
        Assert.Contains("verify_and_map: true", text, StringComparison.Ordinal);
        Assert.Contains($"user: \"swarm://{endpoint.Identity.Trust.Bundle.Swarm}/key/", text, StringComparison.Ordinal);
        Assert.Contains("\"_R_.swarm.s1.log.hpc.*\"", text, StringComparison.Ordinal);
        Assert.DoesNotContain("\"$JS.API.>\"", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unsupported_settings_are_omitted_for_an_old_server()
    {
        BrokerEndpoint endpoint = await CreateEndpointAsync();
        string text = new BrokerConfig(endpoint, 20_001, SyncAlways: false, MaxStoreBytes: null, [])
            .Render(new BrokerFiles("/state"));

        Assert.DoesNotContain("sync_interval", text, StringComparison.Ordinal);
        Assert.DoesNotContain("max_file", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_ends_a_dead_route_within_seconds_and_keeps_its_pings_ahead_of_a_catch_up()
    {
        using LocalCertificate local = LocalCertificate.LoadOrCreate($"{_swarm.Folder}/admin.pem", TimeProvider.System);
        BrokerConfig config = new(await CreateEndpointAsync(), 20_001, SyncAlways: true, MaxStoreBytes: null, [])
        {
            Cluster = new ClusterConfig("owner", 20_002, "", "", local, local, IsOpen: true),
        };

        Assert.Matches(
            "(?s)max_outstanding_catchup: 4MB.*cluster {[^}]*ping_interval: \"2s\"\\s+ping_max: 5",
            config.Render(new BrokerFiles("/state")));
    }

    private async Task<BrokerEndpoint> CreateEndpointAsync() =>
        new(await _swarm.EnrolAsync("owner"), IPAddress.Loopback, "127.0.0.1", "s1");

    [Fact]
    public void The_docs_list_the_same_permissions_as_the_managed_broker_grants()
    {
        AgentId hpc = AgentId.Parse("hpc");
        string page = File.ReadAllText(Path.Combine(SourceTree.Root, "docs", "reference", "broker.md"));

        Assert.All(
            BrokerPermissions.Publish(new LogSubjects("main"), hpc)
                .Concat(BrokerPermissions.Subscribe(hpc)).Concat(BrokerPermissions.Services(new LogSubjects("main"))),
            word => Assert.Contains($"\"{word}\"", page, StringComparison.Ordinal));
    }

    [Fact]
    public void A_state_folder_with_a_newline_in_its_name_is_refused()
    {
        Assert.Throws<SwarmException>(() => new BrokerFiles("/state/a\nlisten: 0.0.0.0"));
    }

    [Theory]
    [InlineData(0xEF53, null)]
    [InlineData(0x01021994, "tmpfs")]
    [InlineData(0x6969, "NFS")]
    [InlineData(0x794C7630, "overlayfs")]
    [InlineData(0x12345, "0x12345")]
    public void Only_ext_file_systems_count_as_durable(long kind, string? word)
    {
        string? reason = DurableFolder.GetUnsupportedReason(kind);

        Assert.Equal(word is null, reason is null);
        Assert.Contains(word ?? "", reason ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void An_external_broker_is_durable_only_when_configured_as_such()
    {
        SwarmException refused = Assert.Throws<SwarmException>(
            () => BrokerDurability.OfExternal("nats://host:4222", asserted: false, acceptDataLoss: false));

        Assert.Equal(ErrorCode.NotDurable, refused.Code);
        Assert.Contains("pool.durable", refused.Message, StringComparison.Ordinal);
        Assert.Equal(BrokerDurabilityKind.Asserted, BrokerDurability.OfExternal("u", true, false).Kind);
        Assert.Equal(BrokerDurabilityKind.LossAccepted, BrokerDurability.OfExternal("u", false, true).Kind);
    }
}
