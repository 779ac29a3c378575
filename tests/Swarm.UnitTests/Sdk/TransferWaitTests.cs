using Swarm.Agent.Control;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>A download waits for a holder that is lost after it has begun.</summary>
public sealed class TransferWaitTests : IAsyncLifetime
{
    private static readonly Digest s_digest = Digest.Of("hello"u8);

    private readonly SkippingTime _time = new();
    private readonly List<string> _notes = [];
    private FakeControl _agent = null!;

    private int WaitedSeconds => _time.Waits.Sum() / 1000;

    public async ValueTask InitializeAsync()
    {
        _agent = await FakeControl.StartAsync();
        _agent.Blobs[s_digest] = "hello"u8.ToArray();
        _agent.Located.Files.Add(ModelCodec.Encode(new OutputFile("out.txt", 5, s_digest, false)));
    }

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    // The first call lists the file, and for a digest or a path it also fetches it.
    [Theory]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    [InlineData(2, 2)]
    public async Task A_transfer_that_broke_off_continues_when_its_holder_returns(int broken, long bytes)
    {
        Assert.Equal("hello", await SaveAsync(call => call == broken ? Broken(bytes)
            : call > broken && WaitedSeconds < 100 ? Missing() : null));

        Assert.Contains("waits for its holder, for up to 2 minutes", Assert.Single(_notes));
    }

    [Fact]
    public async Task Progress_begins_the_wait_anew()
    {
        Assert.Equal("hello", await SaveAsync(_ => WaitedSeconds < 400 ? Broken(1 + (WaitedSeconds / 100)) : null));
    }

    [Fact]
    public async Task A_holder_that_sends_nothing_more_is_given_up()
    {
        SwarmException lost = await Assert.ThrowsAsync<SwarmException>(() => SaveAsync(_ => Broken(2)));

        Assert.Equal(ErrorCode.TransferFailed, lost.Code);
        Assert.InRange(WaitedSeconds, 120, 124);
    }

    [Theory]
    [InlineData("b", 120, 124)]
    [InlineData(SiteNames.Prefix + "lab", 0, 0)]
    [InlineData(null, 0, 0)]
    public async Task Only_a_file_that_an_agent_has_just_listed_is_awaited(string? holder, int min, int max)
    {
        if (holder is not null)
        {
            _agent.Located.Locations.Add(
                new Swarm.Protocol.V1.DataLocation { Agent = holder, Digest = ModelCodec.Encode(s_digest) });
        }

        SwarmException lost =
            await Assert.ThrowsAsync<SwarmException>(() => SaveAsync(call => call > 1 ? Missing() : null));

        Assert.StartsWith("'c1/a' cannot be fetched", lost.Message);
        Assert.InRange(WaitedSeconds, min, max);
    }

    [Fact]
    public async Task Damaged_content_is_not_awaited()
    {
        SwarmException damaged = new(ErrorCode.ChecksumMismatch, "wrong digest") { ReceivedBytes = 5 };

        await Assert.ThrowsAsync<SwarmException>(() => SaveAsync(_ => damaged));

        Assert.Empty(_time.Waits);
    }

    private static SwarmException Broken(long bytes) => new(ErrorCode.TransferFailed, "cut") { ReceivedBytes = bytes };

    private static SwarmException Missing() => new(ErrorCode.InputMissing, "no reachable agent offers it");

    private async Task<string> SaveAsync(Func<int, SwarmException?> failureOf)
    {
        int calls = 0;
        _agent.Fetching = () =>
        {
            if (failureOf(++calls) is { } failure)
            {
                throw ControlErrors.ToGrpc(failure);
            }
        };
        using SwarmClient client = new([AgentAddress.OfSocket("one", _agent.Socket)], _time);
        client.Connection.OnNote = _notes.Add;
        string target = Path.Combine(_agent.Folder.FullName, "out.txt");
        await client.Find("c1/a").SaveAsAsync(target);
        return await File.ReadAllTextAsync(target);
    }
}
