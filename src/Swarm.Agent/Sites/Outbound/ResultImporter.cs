using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Sites;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Outbound;

/// <summary>Brings the results, logs and checkpoints of one delegation to this site before they count.</summary>
/// <param name="context">The agent.</param>
/// <param name="reader">The connection.</param>
/// <param name="delegation">The delegation.</param>
/// <param name="closed">Canceled when the connection ends, after which the next one starts again.</param>
internal sealed class ResultImporter(
    SiteContext context, SiteReader reader, Delegation delegation, CancellationToken closed)
{
    private const int MaxTries = 5;
    private const long MaxLogBytes = 256L << 20;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private readonly RunOrder _order = delegation.Order;

    private DiskContentStore Store => context.Fabric.Store;

    /// <summary>The result to append, once what it names is here.</summary>
    internal async Task<RunResult> ImportAsync(RunResult reported)
    {
        using ContentPins.Scope pins = Store.BeginPinScope();
        try
        {
            return reported.Outcome is ActivityOutcome.Succeeded succeeded
                ? await ImportSuccessAsync(reported, succeeded, pins) : await ImportFailureAsync(reported);
        }
        catch (SwarmException failure)
        {
            closed.ThrowIfCancellationRequested();
            return new(_order.Activity, _order.Attempt, failure.Code == ErrorCode.BadReference
                ? RemoteOutcomes.Of(failure)
                : new ActivityOutcome.Released(ErrorCode.JobLost, $"its outputs: {failure.Message}"));
        }
    }

    /// <summary>Names the producer in the result of an attempt that missed an input, if the site lost that.</summary>
    internal async Task<RunResult> BlameLostInputAsync(RunResult result)
    {
        HashSet<string?> read = [.. _order.Spec.Inputs.Select(input => (input.Ref as DataRef.Output)?.Activity)];
        foreach ((int index, ProducedOutput made) in _order.Inputs)
        {
            string name = _order.Graph.Activities[index].Name;
            if (made.Holder.Site == delegation.Site && !made.IsBroughtHome && _order.Reuse is null
                && read.Contains(name) && await context.Fabric.Sites.HoldsAsync(
                    _order.Activity with { Index = index }, made.Manifest.Digest, closed) == false)
            {
                string why = $"site {delegation.Site} no longer has the outputs of '{Printable.Of(name)}'";
                return result with { Outcome = new ActivityOutcome.Released(ErrorCode.InputMissing, why, index) };
            }
        }

        return result;
    }

    /// <summary>Imports a checkpoint, and copies it to a second agent.</summary>
    /// <returns>Why it was not imported; null if it was.</returns>
    internal Task<string?> TryImportAsync(SavedCheckpoint checkpoint) => TryAsync(async () =>
    {
        using ContentPins.Scope pins = Store.BeginPinScope();
        await TransferAsync(await ListAsync(checkpoint.Files, pins), pins);
        await context.Fabric.ReplicatorFor((order, token) =>
                context.Reader.QueryAsync((core, now) => CheckpointReplicator.PeersFor(core, now, order), token))
            .ReplicateAsync(_order, checkpoint.Files, closed);
        context.Fabric.CollectGarbage();
    });

    private async Task<RunResult> ImportFailureAsync(RunResult result)
    {
        await TryAsync(() => KeepAsync([]));
        if (result.Checkpoint is null || await TryImportAsync(result.Checkpoint) is not { } problem)
        {
            return result;
        }

        string note = $"\nits checkpoint did not reach this site, and is not used: {problem}";
        return new(result.Activity, result.Attempt, result.Outcome switch
        {
            ActivityOutcome.Failed failed => failed with { Message = failed.Message + note },
            ActivityOutcome.Released released => released with { Message = released.Message + note },
            var other => other,
        });
    }

    private async Task<RunResult> ImportSuccessAsync(
        RunResult result, ActivityOutcome.Succeeded succeeded, ContentPins.Scope pins)
    {
        OutputManifest outputs = succeeded.Outputs;
        OutputFile[] list = outputs.Files is null ? [new("", 0, outputs.Digest, false)] : [];
        if (_order.Reuse is { } earlier && delegation.EarlierSource is null)
        {
            // The site has checked only its own inputs and programs.
            IReadOnlyList<OutputFile> own = !earlier.NeedsOutputs ? []
                : [.. list, .. await context.Fabric.ManifestFetcherFor(_order.Activity.Campaign, pins)
                    .FetchAsync(outputs, closed)];
            await KeepAsync(own);
            return result;
        }

        IReadOnlyList<OutputFile> all = await ListAsync(outputs, pins);
        await context.Destinations.ClaimAsync(_order, outputs, reader.Link.Site, closed);
        succeeded = succeeded.WithWarning(
            await context.Destinations.Overwrites.ReportAsync(_order, outputs, null, closed));
        result = result with { Outcome = succeeded };
        if (await context.Log.QueryAsync(core => core.Queries.Sites.Outbound.ResultsOf(delegation), closed)
            is not { } choose)
        {
            return result;
        }

        OutputFile[] files = choose(all);
        string? problem = await TryAsync(
            async () =>
            {
                await TransferAsync(files, pins);
                await KeepAsync([.. list, .. files]);
            },
            except: ErrorCode.InputMissing);
        return result with
        {
            Provenance = result.Provenance! with { IsAtHome = problem is null && files.Length == all.Count },
            Outcome = problem is null ? succeeded : succeeded.WithWarning(
                $"its results are only at site {reader.Link.Site}, because agent {context.Self.Agent} could not take "
                + $"them ({problem}); fetch them with 'swarm data get' while the sites are linked"),
        };
    }

    private async Task<IReadOnlyList<OutputFile>> ListAsync(OutputManifest manifest, ContentPins.Scope pins)
    {
        if (manifest.Files is null)
        {
            await TransferAsync([new OutputFile("", BlobReceiver.UnknownSize, manifest.Digest, false)], pins);
        }

        return manifest.Files ?? await context.Fabric.ReadListAsync(manifest.Digest, closed);
    }

    private Task TransferAsync(IReadOnlyList<OutputFile> files, ContentPins.Scope pins)
    {
        foreach (OutputFile file in files)
        {
            pins.Pin(file.Digest);
        }

        return RetryAsync(() => context.Importer.ImportAsync(
            reader, delegation.Id.Text, files.Select(file => (file.Digest, file.SizeBytes)),
            _order.Activity.Campaign.Text, closed));
    }

    private async Task KeepAsync(IReadOnlyList<OutputFile> files)
    {
        // A result stands without its logs, as when the agent that ran it has left.
        await (_order.Reuse is null ? TryAsync(ImportLogsAsync) : Task.CompletedTask);
        await context.Copier.KeepImportedAsync(
            _order, files.Select(one => new OutputFile("", Store.SizeOf(one.Digest) ?? 0, one.Digest, false)), closed);
    }

    private async Task ImportLogsAsync()
    {
        string[] logs =
        [
            Store.Folders.OutputLog(_order.Activity, _order.Attempt),
            Store.Folders.ErrorLog(_order.Activity, _order.Attempt),
        ];
        Directory.CreateDirectory(Store.Folders.Partial);
        string[] parts = Array.ConvertAll(logs, _ => Path.Combine(Store.Folders.Partial, $"log-{Guid.NewGuid():N}"));
        try
        {
            await RetryAsync(async () =>
            {
                long bytes = 0;
                Array.ForEach(parts, File.Delete);
                await foreach (V1.SiteChunk chunk in reader
                    .ReadAsync(new V1.SiteRead { Delegation = delegation.Id.Text, Logs = new() }, closed)
                    .TakeWhile(chunk => (bytes += chunk.Content.Length) <= MaxLogBytes))
                {
                    await File.AppendAllBytesAsync(parts[chunk.IsError ? 1 : 0], chunk.Content.Memory, closed);
                }
            });
            foreach ((string part, string log) in parts.Zip(logs).Where(one => File.Exists(one.First)))
            {
                Store.Folders.Working.Prepare(_order.Activity.Campaign);
                File.Move(part, log, overwrite: true);
            }
        }
        finally
        {
            Array.ForEach(parts, File.Delete);
        }
    }

    // The tries outlast the silence after which a broken connection is closed.
    private async Task RetryAsync(Func<Task> transfer)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                await transfer();
                return;
            }
            catch (SwarmException e)
                when (tries < MaxTries && e.Code is ErrorCode.PeerUnreachable or ErrorCode.TransferFailed)
            {
                await Task.Delay(s_pause, context.Time, closed);
            }
        }
    }

    private async Task<string?> TryAsync(Func<Task> work, ErrorCode except = ErrorCode.None)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException
            || (e is SwarmException failure && failure.Code != except))
        {
            closed.ThrowIfCancellationRequested();
            string problem = Printable.Of(e.Message, 200);
            Context.Log.NotImported(context.Logger, _order.Activity, reader.Link.Site, problem);
            return problem;
        }
    }
}
