using Google.Protobuf;
using Grpc.Core;
using Swarm.Protocol;
using Swarm.Sdk.Authoring;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>The requests of the program of an open campaign.</summary>
internal sealed class ProgramClient(SwarmClient client, CampaignId campaign)
{
    private readonly long _began = client.Connection.Time.GetTimestamp();
    private bool _hasStoredNothing;

    private FailoverConnection Link => client.Connection;

    /// <summary>All pages of what the program has added, as one; null if the campaign does not exist.</summary>
    /// <exception cref="SwarmException">No agent is reachable, or the campaign is another user's.</exception>
    internal Task<RecordedProgram?> ReadAsync(bool onlyState, CancellationToken cancellationToken) =>
        ReadAsync(new V1.ProgramRequest { Campaign = campaign.Text, OnlyState = onlyState }, cancellationToken);

    /// <summary>The same for a program that is to resume or continue the campaign.</summary>
    internal Task<RecordedProgram?> ReadPastAsync(bool onlyState) =>
        ReadAsync(new V1.ProgramRequest { Campaign = campaign.Text, OnlyState = onlyState, AsPast = true }, default);

    /// <summary>Uploads some files and then appends. It waits through an outage for as long as a watch does.</summary>
    /// <returns>The agent's warnings.</returns>
    /// <exception cref="SwarmException">The append is refused, or no agent has answered in time.</exception>
    internal Task<IReadOnlyList<string>> AppendAsync(
        CampaignAppend append, IReadOnlyList<LocalFile> files, CancellationToken cancellationToken)
    {
        byte[] bytes = AppendCodec.Encode(append);
        Digest digest = Digest.Of(bytes);
        return PersistAsync<IReadOnlyList<string>>(
            async token =>
            {
                if (append.Files.Any(file => ProgramReads.MarkedBy(file) is not null))
                {
                    await StoreNothingAsync().ConfigureAwait(false);
                }

                await new FileUploader(Link).PutFilesAsync(files, campaign, token).ConfigureAwait(false);
                V1.AppendRequest request = new();
                if (bytes.Length > CampaignBytes.MaxInline)
                {
                    using MemoryStream content = new(bytes, writable: false);
                    await client.PutAsync(content, token).ConfigureAwait(false);
                    request.AppendDigest = ModelCodec.Encode(digest);
                }
                else
                {
                    request.Append = UnsafeByteOperations.UnsafeWrap(bytes);
                }

                request.ShellVariables.Add(append.Activities.Count == 0 ? [] : client.ShellVariables());
                request.Order = Link.ProveRequest($"append {campaign} {digest}");
                return (await Link.CallAsync((c, r, o) => c.AppendAsync(r, o), request, token).ConfigureAwait(false))
                    .Warnings;
            },
            cancellationToken);
    }

    /// <summary>Makes an output as durable as an upload, without moving it through this process.</summary>
    /// <exception cref="SwarmException">No agent that holds it is reachable, or the owner may not store it.</exception>
    internal async Task KeepAsync(OutputFile file, CancellationToken cancellationToken)
    {
        // Locating a digest copies its content to the agent.
        await client.LocateAsync($"{file.Digest}", cancellationToken).ConfigureAwait(false);
        bool isKept = await Link.WithFailoverAsync(
            async agent =>
            {
                using AsyncClientStreamingCall<V1.PutChunk, V1.PutReply> call =
                    Link.ForUploads(agent).Put(cancellationToken: cancellationToken);
                return await Upload.ConfirmAsync(call, file.Digest, campaign.Text, cancellationToken)
                    .ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
        if (!isKept)
        {
            throw new SwarmException(
                ErrorCode.TransferFailed,
                $"'{Printable.Of(file.Path)}' cannot be kept with the campaign; it may exceed your storage quota");
        }
    }

    /// <summary>Uploads empty content once, which a colleague could not name otherwise.</summary>
    internal async Task StoreNothingAsync()
    {
        if (!_hasStoredNothing)
        {
            await PersistAsync(token => client.PutAsync(Stream.Null, token), default).ConfigureAwait(false);
            _hasStoredNothing = true;
        }
    }

    /// <summary>Repeats a request through an outage, for as long as a watch would wait.</summary>
    internal Task<T> PersistAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        new Reconnect(Link.Time, _began).RunAsync(
            request,
            failure => failure is SwarmException { Code: var code } && ExitCode.Of(code) == ExitCode.Unreachable,
            cancellationToken);

    private async Task<RecordedProgram?> ReadAsync(V1.ProgramRequest request, CancellationToken cancellationToken)
    {
        V1.ProgramPage whole = new();
        try
        {
            await foreach (V1.ProgramPage page in client
                .StreamAsync((c, r, o) => c.ReadProgram(r, o), request, cancellationToken).ConfigureAwait(false))
            {
                whole.MergeFrom(page);
            }
        }
        catch (SwarmException unknown) when (unknown.Code == ErrorCode.UnknownCampaign)
        {
            return null;
        }

        return new(whole) { IsPast = request.AsPast };
    }
}
