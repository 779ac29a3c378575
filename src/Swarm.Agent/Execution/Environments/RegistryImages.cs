using System.Formats.Tar;
using System.Text;
using System.Text.Json.Nodes;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Environments;

/// <summary>
/// Turns a <c>docker://</c> reference into an image archive. Registries name manifests and layers by SHA-256 as the
/// content store does, so an agent takes from its peers what one of them has pulled.
/// </summary>
internal sealed class RegistryImages(ProcessRunner runner, DataFabric fabric) : IDisposable
{
    private const int MaxRemembered = 1000;
    private const long MaxManifestBytes = 4 << 20;

    private readonly SharedWork<(CampaignId, ImageName), (ImageName, ImageManifest)> _resolved = new(MaxRemembered);
    private readonly SharedWork<(string Owner, Digest Manifest), Digest> _archives = new(MaxRemembered);

    /// <inheritdoc/>
    public void Dispose()
    {
        _resolved.Dispose();
        _archives.Dispose();
    }

    /// <summary>The name with its digest, and the manifest. A tag is resolved once for each campaign.</summary>
    /// <exception cref="SwarmException">The image is not allowed or not available.</exception>
    internal Task<(ImageName Name, ImageManifest Manifest)> ResolveAsync(
        ImageName image,
        RunOrder order,
        ContentPins.Scope pins,
        TransferTracker transfers,
        CancellationToken cancellationToken)
    {
        RegistryClient registry = new(runner, fabric.Servers, image, MoverCatalog.OwnerOf(order));
        RemoteInputs stored = fabric.RemoteInputsFor(order, pins, transfers);
        return _resolved.GetAsync((order.Activity.Campaign, image), _ => true, ReadAsync, cancellationToken);

        async Task<(ImageName, ImageManifest)> ReadAsync()
        {
            byte[] top = await ReadManifestAsync(image, registry, stored, cancellationToken);
            byte[] own = ImageManifest.ChooseFrom(top) is { } chosen
                ? await ReadManifestAsync(image with { Digest = chosen }, registry, stored, cancellationToken) : top;
            return (image with { Digest = Digest.Of(top) }, ImageManifest.Parse(own));
        }
    }

    /// <summary>The digest of the image's archive, which is in the store and pinned for the attempt.</summary>
    /// <exception cref="SwarmException">The image is not available, or the disk is full.</exception>
    internal Task<Digest> FetchAsync(
        ImageName image,
        ImageManifest manifest,
        RunOrder order,
        ContentPins.Scope pins,
        TransferTracker transfers,
        CancellationToken cancellationToken)
    {
        RegistryClient registry = new(runner, fabric.Servers, image, MoverCatalog.OwnerOf(order));
        RemoteInputs stored = fabric.RemoteInputsFor(order, pins, transfers);
        return _archives.GetAsync(
            (order.Owner.Name, manifest.Digest),
            IsStored,
            () => fabric.Folders.InScratchAsync(MakeAsync),
            cancellationToken);

        bool IsStored(Digest archive)
        {
            pins.Pin(archive);
            return fabric.Store.SizeOf(archive) is not null;
        }

        async Task<Digest> MakeAsync(string scratch)
        {
            await transfers.BeginAsync();
            ImageName exact = image with { Digest = manifest.Digest };
            bool isPrivate = registry.HasCredentials;
            string? pulled = null;
            foreach ((Digest digest, long sizeBytes) in manifest.Blobs.Distinct())
            {
                // A registry that has let the owner in has also vouched for the blobs of this manifest.
                if (pulled is null && await (isPrivate
                    ? stored.TryFetchGrantedAsync(digest, sizeBytes, cancellationToken)
                    : stored.TryFetchAsync(digest, cancellationToken)))
                {
                    continue;
                }

                pulled ??= await ReserveWatch.RunAsync(
                    scratch, token => registry.PullAsync(exact, scratch, token), cancellationToken);
                string file = Path.Combine(pulled, digest.ToString());
                if (!File.Exists(file) || await stored.AddAsync(file, isPrivate, cancellationToken) != digest)
                {
                    throw new SwarmException(
                        ErrorCode.CannotStart, $"a layer of {image} is missing or damaged; push the image again");
                }

                transfers.Add(sizeBytes);
            }

            string archive = Path.Combine(scratch, "image.tar");
            LogReserve.RequireRoom(scratch, manifest.Blobs.Sum(blob => blob.SizeBytes));
            await WriteArchiveAsync(manifest, fabric.Store.TryOpen, archive, cancellationToken);
            return await stored.AddAsync(archive, isPrivate, cancellationToken);
        }
    }

    private Task<byte[]> ReadManifestAsync(
        ImageName image, RegistryClient registry, RemoteInputs stored, CancellationToken cancellationToken) =>
        fabric.Folders.InScratchAsync(async scratch =>
        {
            // Anybody can store a manifest, so only the registry's own shows what credentials give access to.
            if (!registry.HasCredentials && image.Digest is { } digest
                && await stored.TryFetchAsync(digest, cancellationToken))
            {
                await using Stream? content = fabric.Store.TryOpen(digest);
                if (content is { Length: <= MaxManifestBytes })
                {
                    byte[] known = new byte[content.Length];
                    await content.ReadExactlyAsync(known, cancellationToken);
                    return known;
                }
            }

            byte[] bytes = await registry.ReadManifestAsync(image, scratch, cancellationToken);
            if (!registry.HasCredentials)
            {
                await fabric.Store.ImportAsync(bytes, cancellationToken);
            }

            return bytes;
        });

    /// <summary>Writes the format of 'docker save', without times, so that every agent writes the same bytes.</summary>
    internal static async Task WriteArchiveAsync(
        ImageManifest manifest, Func<Digest, Stream?> openBlob, string path, CancellationToken cancellationToken)
    {
        string[] names = [.. manifest.Blobs.Select((blob, i) => $"{blob.Digest}{(i == 0 ? ".json" : ".tar")}")];
        await using FileStream file = File.Create(path);
        await using TarWriter tar = new(file, TarEntryFormat.Gnu);
        JsonObject image = new() { ["Config"] = names[0], ["Layers"] = new JsonArray([.. names[1..]]) };
        await using MemoryStream list = new(Encoding.UTF8.GetBytes(new JsonArray(image).ToJsonString()));
        await AddAsync("manifest.json", list);
        foreach ((string name, (Digest digest, _)) in names.Zip(manifest.Blobs).DistinctBy(one => one.First))
        {
            await using Stream content = openBlob(digest)
                ?? throw new SwarmException(ErrorCode.TransferFailed, "a layer of its image has left the store");
            await AddAsync(name, content);
        }

        Task AddAsync(string name, Stream content) => tar.WriteEntryAsync(
            new GnuTarEntry(TarEntryType.RegularFile, name)
            {
                DataStream = content,
                ModificationTime = DateTimeOffset.UnixEpoch,
            },
            cancellationToken);
    }
}
