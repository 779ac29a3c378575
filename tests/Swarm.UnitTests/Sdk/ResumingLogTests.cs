using System.Text;
using Google.Protobuf;
using Swarm.Agent.Control;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Sdk;

/// <summary>A followed log survives the loss of the agent that writes it.</summary>
public sealed class ResumingLogTests : IAsyncLifetime
{
    private readonly SkippingTime _time = new();
    private readonly V1.ActivitySummary _activity = new() { Attempt = 2, State = V1.ActivityState.Running };
    private readonly List<V1.LogsRequest> _requests = [];
    private readonly List<string> _notes = [];
    private readonly StringBuilder[] _text = [new(), new()];
    private FakeControl _agent = null!;

    public async ValueTask InitializeAsync()
    {
        _agent = await FakeControl.StartAsync();
        _agent.Activities[$"a+{int.MaxValue}"] = new() { Summary = _activity };
    }

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_byte_arrives_once_from_the_attempt_that_was_followed(bool hasOffsets)
    {
        V1.LogChunk Chunk(string text, ulong at, bool isError = false) => Of(text, hasOffsets ? at : null, isError);

        await FollowAsync(0, call => call switch
        {
            1 => Broken(Chunk("one\ntw", 0), Chunk("err\n", 0, true)),
            < 60 => Broken(),
            60 => Broken(Chunk("one\n", 0)),
            _ => [Chunk("one\n", 0), Chunk("two\nthree\n", 4), Chunk("err\nmore\n", 0, true)],
        });

        Assert.Equal(["one\ntwo\nthree\n", "err\nmore\n"], _text.Select(text => text.ToString()));
        Assert.All(_requests, request => Assert.Equal(("c1", 2), (request.Campaign, request.Attempt)));
        Assert.Contains("the log of 'a' is interrupted", Assert.Single(_notes));
    }

    [Fact]
    public async Task The_final_lines_continue_where_they_ended()
    {
        await FollowAsync(1, call => call == 1 ? Broken(Of("two\n", 4)) : [Of("one\ntwo\nthree\nfour\n", 0)]);

        Assert.Equal("two\nthree\nfour\n", _text[0].ToString());
        Assert.Equal([1, 0], _requests.Select(request => request.TailLines));
    }

    [Theory]
    [InlineData(false, 0, 0)]
    [InlineData(true, 15, 18)]
    public async Task An_attempt_that_has_ended_is_awaited_briefly_if_it_was_being_read(bool wasRead, int min, int max)
    {
        _activity.State = V1.ActivityState.Failed;

        SwarmException lost = await Assert.ThrowsAsync<SwarmException>(
            () => FollowAsync(0, _ => wasRead ? Broken(Of("one\n", 0)) : Broken()));

        Assert.Equal(ErrorCode.PeerUnreachable, lost.Code);
        Assert.InRange(_time.Waits.Sum() / 1000, min, max);
    }

    [Fact]
    public async Task The_wait_ends_when_the_activity_moves_to_another_attempt()
    {
        await Assert.ThrowsAsync<SwarmException>(() => FollowAsync(0, call =>
        {
            _activity.Attempt = call < 20 ? 2 : 3;
            return Broken();
        }));

        Assert.InRange(_requests.Count, 20, 25);
    }

    private static V1.LogChunk Of(string text, ulong? offset, bool isError = false)
    {
        V1.LogChunk chunk = new() { Content = ByteString.CopyFromUtf8(text), IsError = isError };
        return offset is { } at ? new(chunk) { Offset = at } : chunk;
    }

    private static IEnumerable<V1.LogChunk> Broken(params V1.LogChunk[] first)
    {
        foreach (V1.LogChunk chunk in first)
        {
            yield return chunk;
        }

        throw ControlErrors.ToGrpc(new SwarmException(ErrorCode.PeerUnreachable, "c does not answer"));
    }

    private async Task FollowAsync(int tailLines, Func<int, IEnumerable<V1.LogChunk>> answer)
    {
        _agent.ReadLogs = request =>
        {
            _requests.Add(request);
            return answer(_requests.Count);
        };
        using SwarmClient client = new([AgentAddress.OfSocket("one", _agent.Socket)], _time);
        client.Connection.OnNote = _notes.Add;
        await foreach (LogPiece piece in client.LogsAsync(new LogQuery("last", "a", 0, true, tailLines)))
        {
            _text[piece.IsError ? 1 : 0].Append(Encoding.UTF8.GetString(piece.Content.Span));
        }
    }
}
