using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Agent.Lab;
using Swarm.UnitTests.Support;
using Xunit;

namespace Swarm.UnitTests.Lab;

public sealed class EmulatedPathTests : IAsyncDisposable
{
    private static readonly TimeSpan s_latency = TimeSpan.FromMilliseconds(50);

    private readonly ObservedTimeProvider _time = new();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(20));
    private readonly CancellationTokenSource _stop = new();

    // A write blocks until the path has read it.
    private readonly Pipe _start = new(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
    private readonly Pipe _end = new();
    private Task _forwarding = Task.CompletedTask;
    private double _loss;
    private LabRule _rule;

    [Fact]
    public async Task Data_arrives_in_order_after_the_latency()
    {
        Begin();
        await SendAsync("one");
        _time.Advance(TimeSpan.FromMilliseconds(20));
        await SendAsync("two");
        _time.Advance(TimeSpan.FromMilliseconds(29));
        Assert.False(_end.Reader.TryRead(out _));

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal("one", await ReceiveAsync());
        Assert.False(_end.Reader.TryRead(out _));

        await _time.WaitForTimerAsync(_limit.Token);
        _time.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Equal("two", await ReceiveAsync());
    }

    [Fact]
    public async Task A_loss_causes_retransmission_and_head_of_line_blocking()
    {
        Begin();
        _loss = 1;
        await SendAsync("lost");
        _loss = 0;
        await SendAsync("fine");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(_end.Reader.TryRead(out _));

        _time.Advance(TimeSpan.FromMinutes(3));
        string received = await ReceiveAsync();
        Assert.Equal("lostfine", received.Length > 4 ? received : received + await ReceiveAsync());
    }

    [Fact]
    public async Task A_rule_adds_its_delay_and_a_cut_holds_data_until_it_is_removed()
    {
        _rule = default(LabRule) with { Delay = s_latency };
        Begin();
        await SendAsync("one");
        _time.Advance((2 * s_latency) - TimeSpan.FromMilliseconds(1));
        Assert.False(_end.Reader.TryRead(out _));

        _rule = default(LabRule) with { IsCut = true };
        _time.Advance(TimeSpan.FromMilliseconds(1));
        await _time.WaitForTimerAsync(_limit.Token);
        Assert.False(_end.Reader.TryRead(out _));

        _rule = default;
        _time.Advance(TimeSpan.FromMilliseconds(200));
        Assert.Equal("one", await ReceiveAsync());
    }

    [Fact]
    public async Task The_stream_completes_after_its_last_data()
    {
        Begin();
        await SendAsync("bye");
        await _start.Writer.CompleteAsync();
        _time.Advance(s_latency);
        Assert.Equal("bye", await ReceiveAsync());
        await _forwarding.WaitAsync(_limit.Token);
        Assert.True((await _end.Reader.ReadAsync(_limit.Token)).IsCompleted);
    }

    [Fact]
    public async Task A_broken_connection_drops_data_in_flight()
    {
        Begin();
        await SendAsync("never");
        await _stop.CancelAsync();
        await _forwarding.WaitAsync(_limit.Token);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _end.Reader.ReadAsync(_limit.Token));
    }

    [Fact]
    public async Task Datagrams_are_delayed_and_lost_ones_never_arrive()
    {
        TaskCompletionSource sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using IAsyncEnumerator<ReadOnlyMemory<byte>> all =
            new EmulatedPath(s_latency, 0, () => _loss, _time) { Rule = () => default }
                .ForwardAsync(SignalAsync(sent), _stop.Token).GetAsyncEnumerator(_limit.Token);
        Task<bool> one = all.MoveNextAsync().AsTask();
        await sent.Task.WaitAsync(_limit.Token);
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
        await _forwarding;
        _stop.Dispose();
        _limit.Dispose();
    }

    private void Begin() =>
        _forwarding =
            new EmulatedPath(s_latency, 0, () => _loss, _time) { Rule = () => _rule }
                .ForwardAsync(_start.Reader, _end.Writer, _stop.Token);

    // Returns once the data is in flight; the clock must not advance before that.
    private async Task SendAsync(string text)
    {
        await _start.Writer.WriteAsync(Encoding.UTF8.GetBytes(text), _limit.Token);
        await _time.WaitForTimerAsync(_limit.Token);
    }

    // Sends one datagram and, 20 ms later, a lost one and another. Each is in flight before the next is sent.
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> SignalAsync(TaskCompletionSource sent)
    {
        yield return "one"u8.ToArray();
        await _time.WaitForTimerAsync(_limit.Token);
        _time.Advance(TimeSpan.FromMilliseconds(20));
        _loss = 1;
        yield return "lost"u8.ToArray();
        _loss = 0;
        yield return "two"u8.ToArray();
        sent.SetResult();
    }

    private async Task<string> ReceiveAsync()
    {
        ReadResult read = await _end.Reader.ReadAsync(_limit.Token);
        string received = Encoding.UTF8.GetString(read.Buffer.ToArray());
        _end.Reader.AdvanceTo(read.Buffer.End);
        return received;
    }
}
