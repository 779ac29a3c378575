using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>The bounds of what a member forwards for callers without a certificate.</summary>
public sealed class EnrolmentTunnelTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<SilentStream> _opened = [];

    [Theory]
    [InlineData(true, "other:1", 0)]
    [InlineData(true, "issuer:1", 1)]
    [InlineData(false, "issuer:1", 0)]
    public async Task It_forwards_only_to_members_and_only_if_it_may(bool forwards, string endpoint, byte index)
    {
        await CallAsync(Create(forwards), endpoint, index, 0);

        Assert.Empty(_opened);
    }

    [Fact]
    public async Task A_caller_that_sends_too_much_is_dropped()
    {
        await CallAsync(Create(true), "issuer:1", 0, 1 << 20);

        Assert.InRange(Assert.Single(_opened).ToArray().Length, 1, 64 << 10);
    }

    [Fact]
    public async Task Only_a_few_callers_are_served_and_only_for_a_while()
    {
        EnrolmentTunnel tunnel = Create(true);
        Task[] calls = [.. Enumerable.Range(0, 20).Select(_ => CallAsync(tunnel, "issuer:1", 0, 0))];
        Assert.Equal(16, _opened.Count);

        _time.Advance(TimeSpan.FromSeconds(30));
        await Task.WhenAll(calls);
        await CallAsync(tunnel, "issuer:1", 0, 1 << 20);

        Assert.Equal(17, _opened.Count(stream => !stream.CanWrite));
    }

    private static async Task CallAsync(EnrolmentTunnel tunnel, string endpoint, byte index, int bytes)
    {
        Pipe sent = new(new PipeOptions(pauseWriterThreshold: 0));
        byte[] request = [.. Digest.Of(Encoding.UTF8.GetBytes(endpoint)).ToArray(), index, .. new byte[bytes]];
        await sent.Writer.WriteAsync(request);
        await using DefaultConnectionContext connection =
            new() { Transport = new Ends(sent.Reader, new Pipe().Writer) };
        await tunnel.ServeAsync(connection).WaitAsync(TimeSpan.FromMinutes(1));
    }

    private EnrolmentTunnel Create(bool forwards) => new(
        new PeerOptions { Forward = forwards },
        () => [new(default, "issuer:1")],
        (_, _) =>
        {
            _opened.Add(new SilentStream());
            return Task.FromResult<Stream>(_opened[^1]);
        },
        _time);

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class SilentStream : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new(new TaskCompletionSource<int>().Task.WaitAsync(cancellationToken));
    }
}
