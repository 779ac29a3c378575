using System.Collections.Concurrent;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Turns references to the outputs of earlier campaigns into bundled files that are not uploaded. The owner thereby
/// signs their digests, and the campaign does not depend on the earlier one's record.
/// </summary>
internal static class EarlierOutputs
{
    // References look like bundled files below this folder: FOLDER/CAMPAIGN/ACTIVITY/path.
    private const string Folder = ".swarm-earlier";

    // Only a program that is about to be handed to the swarm collects them.
    private static readonly ConcurrentDictionary<string, bool>? s_named = UserFiles.Named is null ? null : [];

    internal static Input InputFor(string campaign, string activity, string path)
    {
        string reference =
            RefPath.Join($"{Folder}/{Uri.EscapeDataString(campaign)}/{Uri.EscapeDataString(activity)}", path.Trim('/'));
        s_named?.TryAdd(reference, true);
        return new Input(reference, path.Trim('/').Length > 0 ? RefPath.BaseName(reference) : activity);
    }

    internal static bool Covers(DataRef.Relative reference) =>
        RefPath.IsWithin(reference.Path, Folder) && reference.Path.Count(c => c == '/') >= 2;

    /// <summary>The files of all references so far, which a program in the swarm cannot ask for.</summary>
    /// <exception cref="SwarmException">No agent is reachable, or a reference names no output.</exception>
    internal static Task<IReadOnlyList<CarriedFile>> ResolveNamedAsync(SwarmClient? given) =>
        ResolveAsync([.. (s_named?.Keys ?? []).Order(StringComparer.Ordinal)], given, default);

    /// <summary>Asks an agent for the files of the references, with the user's own rights.</summary>
    /// <exception cref="SwarmException">No agent is reachable, or a reference names no output.</exception>
    internal static async Task<IReadOnlyList<CarriedFile>> ResolveAsync(
        IReadOnlyCollection<string> references, SwarmClient? given, CancellationToken cancellationToken)
    {
        if (references.Count == 0 || LaunchRequest.OfProcess.Hosted is not null)
        {
            return [.. references.SelectMany(FindSigned).Distinct()];
        }

        using SwarmClient? own = given is null ? SwarmClient.Connect() : null;
        SwarmClient client = given ?? own!;
        Dictionary<string, string> ids = [];
        Dictionary<string, CarriedFile> files = [];
        foreach (string reference in references)
        {
            string[] parts = reference.Split('/', 4);
            (string campaign, string activity) = (Uri.UnescapeDataString(parts[1]), Uri.UnescapeDataString(parts[2]));
            string path = parts.Length > 3 ? parts[3] : "";
            DataPlaces found;
            try
            {
                ids[campaign] = ids.GetValueOrDefault(campaign)
                    ?? await client.IdOfAsync(campaign, cancellationToken).ConfigureAwait(false);
                found = await client.LocateAsync(RefPath.Join($"{ids[campaign]}/{activity}", path), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (SwarmException failure) when (failure.Code != ErrorCode.PeerUnreachable)
            {
                throw new SwarmException(
                    failure.Code,
                    $"The output '{Printable.Of(RefPath.Join($"{campaign}/{activity}", path), 200)}' of an earlier "
                    + $"campaign cannot be read: {failure.Message}",
                    failure);
            }

            // An agent also finds a file by the end of its path.
            bool isExact = found.Files.All(file => RefPath.IsWithin(file.Path, path));
            if (!isExact && found.Files.Count > 1)
            {
                throw new SwarmException(
                    ErrorCode.BadReference,
                    $"'{Printable.Of(path)}' of '{Printable.Of(activity)}' names several files. Write its full path, "
                    + $"such as '{Printable.Of(found.Files[0].Path)}'.");
            }

            foreach (OutputFile file in found.Files)
            {
                string place = isExact ? $"{string.Join('/', parts[..3])}/{file.Path}" : reference;
                files[place] = new CarriedFile(place, file.SizeBytes, file.Digest, file.Executable)
                {
                    Source = $"{ids[campaign]}/{activity}/{file.Path}",
                };
            }
        }

        return [.. files.Values];
    }

    private static IEnumerable<CarriedFile> FindSigned(string reference) =>
        Array.FindAll(LaunchRequest.OfProcess.Hosted!.Earlier, file => RefPath.IsWithin(file.Path, reference))
            is [_, ..] files ? files.Select(file => file.ToCarried())
        : throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"A program in the swarm cannot look up '{Printable.Of(reference[(Folder.Length + 1)..], 200)}'. Call "
            + "Campaign.OutputOf for it before the first await.");
}
