using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>An agent's check of an earlier result.</summary>
public sealed class ReuseCheckTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly RecordingMover _mover = new();
    private readonly TestSite _site;

    public ReuseCheckTests()
    {
        _net.ExtraMovers.Add(_mover);
        _site = _net.Add("alpha");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task Outputs_that_belong_outside_the_swarm_are_uploaded_again()
    {
        RunOrder check = await RunAsync(Orders.Sh("make", "echo $SWARM_CAMPAIGN > out", "sftp://localhost/out"));

        await _site.Succeed(check);

        string first = $"{check.Reuse!.Activity.Campaign}\n";
        Assert.Equal([first, first], _mover.Sent);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_repeatable_result_is_declined_after_its_program_changed(bool isResumed)
    {
        string tool = _site.Write("tool", "#!/bin/sh\necho 1 > x\n", executable: true);
        RunOrder check = await RunAsync(Orders.Spec("shell", [tool], "x") with { IsRepeatable = true });
        check = check with { Reuse = check.Reuse! with { ChecksHost = !isResumed } };
        await _site.Succeed(check);

        File.AppendAllText(tool, "# upgraded\n");

        Assert.Equal("its program or environment on alpha changed", await DeclineAsync(check));
    }

    [Fact]
    public async Task A_repeatable_activity_does_not_adopt_the_result_of_an_unknown_program()
    {
        ActivitySpec spec = Orders.Sh("make", "echo 1 > x", "x");
        RunOrder check = Orders.Single(spec with { IsRepeatable = true }) with { Reuse = (await RunAsync(spec)).Reuse };

        Assert.StartsWith("its program was not recorded", await DeclineAsync(check));
    }

    [Fact]
    public async Task A_change_is_found_among_more_inputs_than_a_result_has_digests()
    {
        string[] names = [.. Enumerable.Range(0, Provenance.MaxInputs + 2).Select(i => $"in{i}")];
        Array.ForEach(names, name => _site.Write(name, name));
        RunOrder check = await RunAsync(Orders.Sh("read", "true").Reads([.. names.Select(name => $"alpha://{name}")]));
        await _site.Succeed(check);

        _site.Write(names[^1], "changed");
        Assert.Equal("the input 'in7' or a later one changed", await DeclineAsync(check));
        File.Delete(Path.Combine(_site.Root, names[0]));
        Assert.Equal("the input 'in0' could not be read on alpha", await DeclineAsync(check, attempt: 3));
    }

    // Runs an activity, and returns the order that checks its result in another campaign.
    private async Task<RunOrder> RunAsync(ActivitySpec spec)
    {
        RunOrder order = Orders.Single(spec);
        OutputManifest outputs = await _site.Succeed(order);
        Provenance provenance = _site.Seen.OfType<AgentInput.RunEnded>().Single().Result.Provenance ?? Provenance.None;
        return Orders.Single(spec) with
        {
            Reuse = new ReuseCandidate(order.Activity, order.Attempt, outputs, provenance)
            {
                ChecksHost = spec.IsRepeatable,
            },
        };
    }

    private async Task<string> DeclineAsync(RunOrder check, int attempt = 2) =>
        Assert.IsType<ActivityOutcome.Released>(await _site.Start(check with { Attempt = new(attempt) })).Message;

    private sealed class RecordingMover : IDataMover
    {
        public string Name => "recording";

        public string Description => "records what is sent";

        public IReadOnlyList<string> Schemes => ["sftp"];

        public bool CanSend => true;

        internal List<string> Sent { get; } = [];

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new PluginReport(true, "", []));

        public TimeSpan CostOf(int files) => TimeSpan.Zero;

        public ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
            DataRef.Uri remote, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public async ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
            Sent.Add(await File.ReadAllTextAsync(move.LocalPath, cancellationToken));
    }
}
