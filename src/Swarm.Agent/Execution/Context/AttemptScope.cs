using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Execution.Context;

/// <summary>
/// What one attempt holds and must release or report however it ends, also when a stage throws. What a stage passes to
/// the next one is its return value, and does not belong here.
/// </summary>
internal sealed class AttemptScope
{
    private readonly CancellationToken _canceled;

    internal AttemptScope(RunOrder order, AttemptServices services, CancellationToken canceled)
    {
        _canceled = canceled;
        Services = services;
        Workspace = new Workspace(services.Fabric.Folders, order);
        Pins = services.Fabric.BeginPinScope();
        Watch = services.Staging.WatchFor(Workspace);
        Meter = new RunMeter(services.Time);
        Adopted = order.IsAdopted ? services.Records.Take(Workspace.Root) : null;
        Recorder = new RunRecorder(this, Adopted);
    }

    internal RunOrder Order => Workspace.Order;

    internal ActivitySpec Spec => Order.Spec;

    internal AttemptServices Services { get; }

    /// <summary>Canceled when it is no longer wanted or its agent stops, but not when it is preempted.</summary>
    internal CancellationToken Canceled => _canceled;

    /// <summary>Its workspace, which is created on disk only if needed.</summary>
    internal Workspace Workspace { get; }

    /// <summary>The places of the earlier attempts' workspaces on this agent, oldest first.</summary>
    internal IEnumerable<Workspace> EarlierWorkspaces => Enumerable.Range(0, Order.Attempt.Number).Skip(1)
        .Select(number => new Workspace(Services.Fabric.Folders, Order with { Attempt = new(number) }));

    /// <summary>The place of the workspace of <see cref="RunOrder.Resumed"/>; null if its job may still run.</summary>
    internal Workspace? ResumedWorkspace =>
        Order.Resumed is var (activity, attempt)
        && new Workspace(
            Services.Fabric.Folders,
            Order with { Activity = activity, Attempt = attempt, Adjusted = Order.Spec }) is var earlier
        && !SavedJobHandle.IsIn(earlier.Root) ? earlier : null;

    /// <summary>Pins its inputs and outputs until its result is accepted or rejected.</summary>
    internal ContentPins.Scope Pins { get; }

    internal InputWatch Watch { get; }

    internal RunMeter Meter { get; }

    /// <summary>What an earlier process has saved of this very attempt, or null.</summary>
    internal RunRecord? Adopted { get; }

    internal RunRecorder Recorder { get; }

    /// <summary>Whether it has a workspace, or a record and pins that have outlasted one.</summary>
    internal bool HoldsAnything => Workspace.IsCreated || FilelessCalls.MayAnswer(Spec) || Adopted is not null;

    /// <summary>What its workspace held before its call, if another call may use that next; else null.</summary>
    internal SpareWorkspaces.Content? Reusable { get; private set; }

    /// <summary>What its executor needs to find the programs again.</summary>
    internal string Place { get; private set; } = "";

    /// <summary>How long ago an earlier process started its programs; zero if it is not adopted.</summary>
    internal TimeSpan Elapsed => new(Math.Max(0, (Services.Time.GetUtcNow() - Adopted?.Started)?.Ticks ?? 0));

    internal JobHandover Handover { get; } = new();

    /// <summary>Null without a checkpoint policy, and until the digests of its inputs are known.</summary>
    internal Checkpointer? Checkpointer { get; private set; }

    /// <summary>Its programs; null until they are set up, and if they run on another host.</summary>
    internal ISampledPrograms? Sampled { get; private set; }

    internal void SetSampled(ISampledPrograms programs) => Sampled = programs;

    internal void SetPlace(string place) => Place = place;

    internal void SetReusable(SpareWorkspaces.Content content) => Reusable = content;

    /// <summary>Measures its staged inputs if the log cannot know their size.</summary>
    internal void MeasureInputs(StagedInputs inputs)
    {
        if (Spec.Inputs.Any(input => input.Ref is not (DataRef.Output or DataRef.Relative)))
        {
            Meter.SetInputBytes(inputs.Plans.Sum(files => files.Sum(file => file.SizeBytes)));
        }
    }

    /// <summary>Fixes its automatic limits for the inputs that were measured, before its program starts.</summary>
    internal void GrantLimits()
    {
        if (Spec.Automatic != AutomaticLimits.None)
        {
            Workspace.SetLimits(Order.SizedFor(Meter.Figures.InputBytes));
            Meter.SetGranted(RunLimits.Of(Spec));
        }
    }

    /// <summary>Waits until the log confirms that this agent still holds it.</summary>
    internal ValueTask ConfirmHeldAsync(CancellationToken cancellationToken) =>
        Services.ConfirmHeld(Order, cancellationToken);

    /// <summary>The error that releases an adopted attempt whose run cannot be followed.</summary>
    internal SwarmException NotFound() =>
        new(ErrorCode.AgentLost, $"agent '{Services.Agent}' restarted, and found no run to continue")
        {
            Facts = StatusFacts.Of(StatusCause.AgentRestarted),
        };

    /// <summary>Releases its pins and its record, when it is over.</summary>
    internal void Release()
    {
        Recorder.Free();
        Pins.Dispose();
    }

    /// <summary>Reports its state and progress to the core, with its latest checkpoint.</summary>
    internal ValueTask ReportAsync(ActivityState state, StatusNote note) => Services.Mailbox.PostAsync(
        new AgentInput.RunAdvanced(
            new RunReport(Order.Activity, Order.Attempt, state, note)
            {
                Checkpoint = Checkpointer?.Latest,
                InputBytes = Meter.Figures.InputBytes,
            }),
        _canceled);

    /// <summary>Reports that it waits for data or software.</summary>
    internal ValueTask ReportStagingAsync(string note) => ReportAsync(ActivityState.StagingIn, StatusNote.Of(note));

    /// <summary>Creates a tracker that reports the first transfer.</summary>
    internal TransferTracker TrackTransfers() => new(() => ReportStagingAsync(""));

    /// <summary>Creates its <see cref="Checkpointer"/>, if the activity has a checkpoint policy.</summary>
    internal void BeginCheckpoints(StagedDigests digests)
    {
        if (Spec.Checkpoint is not null && digests.AllInputs is { } inputs)
        {
            Checkpointer = new Checkpointer(Order, inputs, Services.Replicator, Services.Time, Services.Logger);
            Services.Fabric.CollectGarbage();
        }
    }

    /// <summary>Creates the reader and writer of the checkpoint files in its own or an earlier workspace.</summary>
    internal CheckpointFiles CheckpointFilesIn(
        Workspace workspace, InputWatch watch, TransferTracker? transfers = null) => new(
            workspace,
            Spec.Checkpoint!.Paths,
            watch,
            Services.Fabric.Store,
            Services.Fabric.ManifestFetcherFor(Order.Activity.Campaign, Pins, transfers),
            Services.Staging.Time);

    /// <summary>Makes stored files its outputs.</summary>
    /// <exception cref="SwarmException">The disk is full, or the owner may not write at a destination.</exception>
    internal ValueTask<RecordedOutputs> RecordAsync(StoredOutputs outputs, CancellationToken cancellationToken) =>
        Services.Staging.Collector.RecordAsync(outputs, Workspace, Pins, cancellationToken);

    /// <summary>A failure, with what has been measured so far.</summary>
    internal ActivityOutcome.Failed Failed(ErrorCode code, string message, StatusFacts? facts = null) =>
        new(code, message, Meter.Figures) { Facts = facts ?? StatusFacts.None };
}
