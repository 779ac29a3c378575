using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Swarm.Agent.Lab;
using Swarm.UnitTests.Support;
using Xunit;

namespace Swarm.UnitTests.Lab;

public sealed class LabWayTests : IAsyncDisposable
{
    private static readonly TimeSpan s_latency = TimeSpan.FromMilliseconds(50);

    private readonly ObservedTimeProvider _time = new();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(20));
    private readonly CancellationTokenSource _stop = new();

    // A write blocks until the path has read it.
    private readonly Pipe _start = new(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
    private readonly Pipe _end = new();
    private Task _carrying = Task.CompletedTask;
    private double _loss;

    [Fact]
    public async Task Words_come_out_in_their_order_as_late_as_the_way_is_long()
    {
        Begin();
        await SayAsync("one");
        _time.Advance(TimeSpan.FromMilliseconds(20));
        await SayAsync("two");
        _time.Advance(TimeSpan.FromMilliseconds(29));
        Assert.False(_end.Reader.TryRead(out _));

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal("one", await HearAsync());
        Assert.False(_end.Reader.TryRead(out _));

        await _time.WaitForTimerAsync(_limit.Token);
        _time.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Equal("two", await HearAsync());
    }

    [Fact]
    public async Task What_is_lost_is_said_again_and_what_is_behind_it_waits()
    {
        Begin();
        _loss = 1;
        await SayAsync("lost");
        _loss = 0;
        await SayAsync("fine");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(_end.Reader.TryRead(out _));

        _time.Advance(TimeSpan.FromMinutes(3));
        string heard = await HearAsync();
        Assert.Equal("lostfine", heard.Length > 4 ? heard : heard + await HearAsync());
    }

    [Fact]
    public async Task Whoever_has_enough_to_say_ends_the_way_after_his_last_word()
    {
        Begin();
        await SayAsync("bye");
        await _start.Writer.CompleteAsync();
        _time.Advance(s_latency);
        Assert.Equal("bye", await HearAsync());
        await _carrying.WaitAsync(_limit.Token);
        Assert.True((await _end.Reader.ReadAsync(_limit.Token)).IsCompleted);
    }

    [Fact]
    public async Task A_broken_connection_forgets_what_is_under_way()
    {
        Begin();
        await SayAsync("never");
        await _stop.CancelAsync();
        await _carrying.WaitAsync(_limit.Token);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _end.Reader.ReadAsync(_limit.Token));
    }

    [Fact]
    public async Task Datagrams_take_as_long_and_those_that_are_lost_never_come()
    {
        TaskCompletionSource said = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using IAsyncEnumerator<ReadOnlyMemory<byte>> all = new EmulatedPath(s_latency, 0, () => _loss, _time)
            .ForwardAsync(SignalAsync(said), _stop.Token).GetAsyncEnumerator(_limit.Token);
        Task<bool> one = all.MoveNextAsync().AsTask();
        await said.Task.WaitAsync(_limit.Token);
        _time.Advance(TimeSpan.FromMilliseconds(29));
        Assert.False(one.IsCompleted);

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(await one);
        Assert.Equal("one", Encoding.UTF8.GetString(all.Current.Span));

        Task<bool> two = all.MoveNextAsync().AsTask();
        await _time.WaitForTimerAsync(_limit.Token);
        Assert.False(two.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(20));
        Assert.True(await two);
        Assert.Equal("two", Encoding.UTF8.GetString(all.Current.Span));
        Assert.False(await all.MoveNextAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _carrying;
        _stop.Dispose();
        _limit.Dispose();
    }

    private void Begin() =>
        _carrying =
            new EmulatedPath(s_latency, 0, () => _loss, _time).ForwardAsync(_start.Reader, _end.Writer, _stop.Token);

    // Returns once the data is in flight; the clock must not advance before that.
    private async Task SayAsync(string word)
    {
        await _start.Writer.WriteAsync(Encoding.UTF8.GetBytes(word), _limit.Token);
        await _time.WaitForTimerAsync(_limit.Token);
    }

    // Sends one datagram and, 20 ms later, a lost one and another. Each is in flight before the next is sent.
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> SignalAsync(TaskCompletionSource said)
    {
        yield return "one"u8.ToArray();
        await _time.WaitForTimerAsync(_limit.Token);
        _time.Advance(TimeSpan.FromMilliseconds(20));
        _loss = 1;
        yield return "lost"u8.ToArray();
        _loss = 0;
        yield return "two"u8.ToArray();
        said.SetResult();
    }

    private async Task<string> HearAsync()
    {
        ReadResult read = await _end.Reader.ReadAsync(_limit.Token);
        string heard = Encoding.UTF8.GetString(read.Buffer.ToArray());
        _end.Reader.AdvanceTo(read.Buffer.End);
        return heard;
    }
}
