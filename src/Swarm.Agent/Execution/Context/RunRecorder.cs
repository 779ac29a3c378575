using Swarm.Agent.Platform;
using Swarm.Agent.Storage;

namespace Swarm.Agent.Execution.Context;

/// <summary>Writes the <see cref="RunRecord"/> of an attempt. If that fails, the attempt goes on without it.</summary>
internal sealed class RunRecorder(AttemptScope attempt, RunRecord? adopted)
{
    private RecordSlot? _slot = adopted?.Slot;
    private (string? Subject, bool IsConfirmed, DateTimeOffset Since) _wait = adopted?.Wait ?? default;
    private bool _hasEnded = adopted?.End is not null;
    private bool _isFlushed = adopted is { IsFlushed: true };
    private bool _hasFailed;

    /// <summary>Whether the next process would find a record.</summary>
    internal bool HasBegun => _slot is not null;

    /// <summary>Whether that record says how the programs have ended.</summary>
    internal bool HasEnded => HasBegun && _hasEnded;

    /// <summary>Saves what was staged, before the programs start.</summary>
    internal void Begin(StagedAttempt staged)
    {
        if (_slot is null)
        {
            Append(writer => RunRecord.Write(writer, attempt, staged));
        }
    }

    internal void End(StagedAttempt staged, RunEnd end)
    {
        Begin(staged);
        Append(writer =>
        {
            writer.Write((byte)RecordSection.End);
            writer.Write(ProcessTable.BootId);
            end.Write(writer);
        });
        _hasEnded = true;
    }

    /// <summary>Since when the result has waited for something, also in earlier processes, or null.</summary>
    internal DateTimeOffset? WaitingSince(string subject) => _wait.Subject == subject ? _wait.Since : null;

    /// <summary>Whether that wait is known to be an outage, which has the longer limit.</summary>
    internal bool IsConfirmed(string subject) => _wait.Subject == subject && _wait.IsConfirmed;

    /// <summary>Saves what the result waits for; null when it goes on.</summary>
    internal void SetWait(Outage? outage, DateTimeOffset since)
    {
        _wait = (outage?.Subject, outage is { IsConfirmed: true }, since);
        TryAppend(writer =>
        {
            writer.Write((byte)RecordSection.Wait);
            writer.WriteOptional(_wait.Subject);
            writer.Write(_wait.IsConfirmed);
            writer.Write(since.UtcTicks);
        });
    }

    /// <summary>Lets the result of ended programs survive a reboot. Only the first success takes time.</summary>
    internal async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (!_hasEnded || _isFlushed || _slot is not { } slot)
        {
            return;
        }

        try
        {
            await attempt.Services.Records.FlushAsync(attempt.Workspace.Root, cancellationToken);
            slot.Append(writer => writer.Write((byte)RecordSection.Flushed));
            slot.Flush();
            _isFlushed = true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Warn(failure);
        }
    }

    /// <summary>Saves the modes and times of outputs, which storing them changes, or puts the saved back.</summary>
    /// <exception cref="SwarmException">The disk is full. The call may be repeated.</exception>
    internal void KeepStatus((FoundFile File, string Path)[] outputs)
    {
        if (adopted?.OutputStatus is not { } reader)
        {
            Append(mayWait: true, section: writer =>
            {
                writer.Write((byte)RecordSection.OutputStatus);
                writer.Write(outputs.Length);
                foreach ((FoundFile file, string path) in outputs)
                {
                    writer.Write(path);
                    writer.Write(file.Stat.Mode);
                    writer.Write(file.Stat.WrittenNanos);
                }
            });
            return;
        }

        ILookup<string, (string Path, ushort Mode, long Nanos)> saved = reader
            .ReadList(() => (Path: reader.ReadString(), Mode: reader.ReadUInt16(), Nanos: reader.ReadInt64()))
            .ToLookup(one => one.Path);
        for (int i = 0; i < outputs.Length; i++)
        {
            foreach ((_, ushort mode, long nanos) in saved[outputs[i].Path])
            {
                FoundFile file = outputs[i].File;
                outputs[i].File = file with { Stat = file.Stat with { Mode = mode, WrittenNanos = nanos } };
            }
        }
    }

    /// <summary>Deletes the record of an attempt that is over.</summary>
    internal void Free()
    {
        if (Interlocked.Exchange(ref _slot, null) is { } slot)
        {
            attempt.Services.Records.Free(slot);
        }
    }

    private void Append(Action<BinaryWriter> section, bool mayWait = false)
    {
        try
        {
            if (!_hasFailed && attempt.Workspace.IsCreated)
            {
                _slot ??= attempt.Services.Records.Reserve();
                Write(section);
            }
        }
        catch (IOException full) when (mayWait && DiskFailure.IsFull(full))
        {
            throw DiskFailure.Of(full, attempt.Workspace.Root);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _hasFailed = true;
            Free();
            Warn(failure);
        }
    }

    // For a section without which the record is still right.
    private void TryAppend(Action<BinaryWriter> section)
    {
        try
        {
            Write(section);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Warn(failure);
        }
    }

    private void Write(Action<BinaryWriter> section)
    {
        _slot?.Append(section);
        if (_isFlushed)
        {
            _slot?.Flush();
        }
    }

    private void Warn(Exception failure) =>
        Log.NotRecorded(attempt.Services.Logger, attempt.Order.Activity, attempt.Order.Attempt, failure.Message);
}
