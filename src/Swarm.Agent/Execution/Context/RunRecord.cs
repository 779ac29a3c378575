using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Context;

/// <summary>
/// What an earlier process has saved of an attempt: what was staged, and then each <see cref="RecordSection"/>.
/// Later releases must read every <see cref="Version"/>.
/// </summary>
internal sealed class RunRecord
{
    private const int Version = 1;

    private readonly bool _hasJournal;
    private readonly InputMount[] _mounts;
    private readonly StagedInput[] _locations;
    private readonly PlannedFile[][] _plans;
    private readonly OriginalInput[] _originals;
    private readonly string _inputsKey;
    private readonly string[] _warnings;
    private readonly long _beganNanos;
    private readonly ResolvedEnvironment _software;
    private readonly StagedDigests _digests;
    private readonly Digest? _reuseKey;
    private readonly StagedInput? _image;
    private string _boot;

    private RunRecord(RecordSlot slot, BinaryReader reader)
    {
        Slot = slot;
        Activity = new ActivityId(CampaignId.Parse(reader.ReadString()), reader.ReadInt32());
        Attempt = new Attempt(reader.ReadInt32());
        (_boot, _hasJournal) = (reader.ReadString(), reader.ReadBoolean());
        (Worker, Place) = (reader.ReadOptional(), reader.ReadString());
        Started = new DateTimeOffset(reader.ReadInt64(), TimeSpan.Zero);
        Figures = ReadFigures(reader);
        _mounts = reader.ReadList(() => ReadMount(reader));
        _locations = reader.ReadList(() => ReadLocation(reader));
        PlannedFile[][] plans = _plans = reader.ReadList(() => reader.ReadList(() => ReadFile(reader)));
        _originals = reader.ReadList(() => ReadOriginal(reader, plans));
        (_inputsKey, _warnings, _beganNanos) = (reader.ReadString(), reader.ReadTexts(), reader.ReadInt64());
        _software = new ResolvedEnvironment(reader.ReadString(), reader.ReadDigest())
        {
            Variables = reader.ReadPairs(),
            CondaFolder = reader.ReadOptional(),
        };
        Provenance? provenance = reader.ReadBoolean()
            ? new Provenance(reader.ReadList(() => reader.ReadDigest()!.Value), reader.ReadDigest()) : null;
        (_digests, _reuseKey) = (new StagedDigests(provenance, reader.ReadDigest()), reader.ReadDigest());
        _image = reader.ReadBoolean() ? ReadLocation(reader) : null;
    }

    internal RecordSlot Slot { get; }

    internal ActivityId Activity { get; }

    internal Attempt Attempt { get; }

    /// <summary>The worker of its programs; null for none.</summary>
    internal string? Worker { get; }

    /// <inheritdoc cref="AttemptScope.Place"/>
    internal string Place { get; }

    /// <summary>When its programs began to run.</summary>
    internal DateTimeOffset Started { get; }

    /// <summary>The figures of its staging.</summary>
    internal RunFigures Figures { get; }

    /// <summary>Null if its programs may still run.</summary>
    internal RunEnd? End { get; private set; }

    /// <summary>The section that <see cref="RunRecorder.KeepStatus"/> wrote, or null.</summary>
    internal BinaryReader? OutputStatus { get; private set; }

    /// <summary>Whether its result survives a reboot.</summary>
    internal bool IsFlushed { get; private set; }

    /// <summary>The outage that its result was waiting for; the subject is null for none.</summary>
    internal (string? Subject, bool IsConfirmed, DateTimeOffset Since) Wait { get; private set; }

    /// <summary>The stored content that it reads.</summary>
    internal IEnumerable<Digest> Content =>
        _plans.SelectMany(files => files).Select(file => file.Digest).Append(_image?.Digest).OfType<Digest>();

    /// <summary>The record in a slot; null if there is none that can be used.</summary>
    internal static RunRecord? Read(RecordSlot slot)
    {
        List<BinaryReader> sections = slot.Read();
        if (sections.Count == 0 || sections[0].ReadInt32() != Version)
        {
            return null;
        }

        RunRecord record = new(slot, sections[0]);
        sections[1..].ForEach(record.Add);

        // After a reboot, outputs and journals may be incomplete. Programs on other hosts can still be followed.
        return record._boot == ProcessTable.BootId || record.IsFlushed || (record.End is null && !record._hasJournal)
            ? record : null;
    }

    /// <summary>Writes the first section.</summary>
    internal static void Write(BinaryWriter writer, AttemptScope attempt, StagedAttempt staged)
    {
        RunOrder order = attempt.Order;
        writer.Write(Version);
        writer.Write(order.Activity.Campaign.Text);
        writer.Write(order.Activity.Index);
        writer.Write(order.Attempt.Number);
        writer.Write(ProcessTable.BootId);
        writer.Write(PluginTraits.ResumesElements(order.Spec));
        writer.WriteOptional(order.Worker);
        writer.Write(attempt.Place);
        writer.Write(attempt.Services.Time.GetUtcNow().UtcTicks);
        WriteFigures(writer, attempt.Meter.Figures with { Environment = staged.Software.Description });
        WriteInputs(writer, staged.Inputs);
        writer.Write(staged.Software.Description);
        writer.WriteDigest(staged.Software.Identity);
        writer.WritePairs(staged.Software.Variables);
        writer.WriteOptional(staged.Software.CondaFolder);
        if (writer.WriteFlag(staged.Digests.Provenance is not null))
        {
            writer.WriteList(staged.Digests.Provenance!.Inputs, digest => writer.WriteDigest(digest));
            writer.WriteDigest(staged.Digests.Provenance.Host);
        }

        writer.WriteDigest(staged.Digests.AllInputs);
        writer.WriteDigest(staged.ReuseKey);
        if (writer.WriteFlag(staged.PulledImage is not null))
        {
            WriteLocation(writer, staged.PulledImage!);
        }
    }

    internal static void WriteFigures(BinaryWriter writer, RunFigures figures)
    {
        writer.Write(figures.StagedBytes);
        writer.Write(figures.StagingMicros);
        writer.Write(figures.RunMicros);
        writer.Write(figures.KeepMicros);
        writer.WriteUsage(figures.Usage);
        writer.Write(figures.Environment);
    }

    internal static RunFigures ReadFigures(BinaryReader reader) =>
        new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64())
        {
            Usage = reader.ReadUsage(),
            Environment = reader.ReadString(),
        };

    /// <summary>Gives an attempt its figures and checkpoints back, and returns what was staged, but secrets.</summary>
    internal StagedAttempt Restore(AttemptScope attempt, InputWatch watch)
    {
        attempt.SetPlace(Place);
        attempt.Meter.Restore(End?.Figures ?? Figures);
        attempt.BeginCheckpoints(_digests);
        Array.ForEach([.. Content], attempt.Pins.Pin);
        return StagedIn(attempt.Workspace, watch);
    }

    /// <summary>What was staged, but secrets.</summary>
    internal StagedAttempt StagedIn(Workspace workspace, InputWatch watch)
    {
        Array.ForEach(_originals, watch.AddOriginal);
        IEnumerable<string> targets = _plans.SelectMany(files => files).Select(file => file.Target);
        StagedInputs inputs = new(InputLayout.Of(workspace, _mounts, targets), watch)
        {
            Locations = [.. _locations.Zip(workspace.Order.Spec.Inputs, (one, input) => one with { Ref = input.Ref })],
            Plans = _plans,
            Key = _inputsKey,
            Warnings = End?.InputWarnings ?? _warnings,
            BeganNanos = _beganNanos,
        };
        return new(inputs, AttemptSecrets.None, _software, _digests) { ReuseKey = _reuseKey, PulledImage = _image };
    }

    private void Add(BinaryReader section)
    {
        switch ((RecordSection)section.ReadByte())
        {
            case RecordSection.End:
                (_boot, End) = (section.ReadString(), RunEnd.Read(section));
                break;
            case RecordSection.OutputStatus:
                OutputStatus = section;
                break;
            case RecordSection.Flushed:
                IsFlushed = true;
                break;
            case RecordSection.Wait:
                Wait = (section.ReadOptional(), section.ReadBoolean(), new(section.ReadInt64(), TimeSpan.Zero));
                break;
            default:
                break;
        }
    }

    private static void WriteInputs(BinaryWriter writer, StagedInputs inputs)
    {
        writer.WriteList(inputs.Layout.Mounts, mount =>
        {
            writer.Write(mount.Source);
            writer.Write(mount.Target);
            writer.Write(mount.PlaceholderInode ?? 0);
        });
        writer.WriteList(inputs.Locations, location => WriteLocation(writer, location));
        writer.WriteList(inputs.Plans, files => writer.WriteList(files, file => WriteFile(writer, file)));
        writer.WriteList(inputs.Watch.Originals, original =>
        {
            writer.Write(original.Index);
            writer.Write(original.IsWholeMount);
        });
        writer.Write(inputs.Key);
        writer.WriteTexts(inputs.Warnings);
        writer.Write(inputs.BeganNanos);
    }

    private static InputMount ReadMount(BinaryReader reader) => new(reader.ReadString(), reader.ReadString())
    {
        PlaceholderInode = reader.ReadUInt64() is > 0 and ulong inode ? inode : null,
    };

    private static OriginalInput ReadOriginal(BinaryReader reader, PlannedFile[][] plans)
    {
        int index = reader.ReadInt32();
        return new OriginalInput(index, plans[index], reader.ReadBoolean());
    }

    // A reference may hold a password, so it is taken from the activity.
    private static void WriteLocation(BinaryWriter writer, StagedInput location)
    {
        writer.WriteTexts(location.Paths);
        writer.WriteDigest(location.Digest);
    }

    private static StagedInput ReadLocation(BinaryReader reader) =>
        new(new DataRef.Relative("image"), reader.ReadTexts()) { Digest = reader.ReadDigest() };

    private static void WriteFile(BinaryWriter writer, PlannedFile file)
    {
        writer.Write(file.Target);
        writer.WriteDigest(file.Digest);
        writer.Write(file.SizeBytes);
        writer.Write(file.Executable);
        writer.WriteOptional(file.LocalPath);
        writer.Write(file.WrittenNanos);
        writer.Write(file.IsDirectory);
        writer.Write(file.WriteOrder);
        writer.WriteOptional(file.MountSource);
    }

    private static PlannedFile ReadFile(BinaryReader reader) =>
        new(reader.ReadString(), reader.ReadDigest(), reader.ReadInt64(), reader.ReadBoolean(), reader.ReadOptional())
        {
            WrittenNanos = reader.ReadInt64(),
            IsDirectory = reader.ReadBoolean(),
            WriteOrder = reader.ReadInt32(),
            MountSource = reader.ReadOptional(),
        };
}
