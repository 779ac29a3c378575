using System.Buffers.Binary;
using System.Text;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Freezes the steps of an open campaign part by part, in a time that is proportional to each part. It has what the
/// later parts need to know of the earlier ones.
/// </summary>
internal sealed class OpenDraft
{
    private readonly Campaign _campaign;
    private string _settings = "";
    private int _parts;

    internal OpenDraft(Campaign campaign, CampaignId id)
    {
        (_campaign, Id) = (campaign, id);
        Calls = new(Problems, Warnings);
    }

    internal CampaignId Id { get; }

    /// <summary>The steps so far, without those that their blocks add; null before the first part.</summary>
    internal CampaignGraph? Graph { get; private set; }

    /// <summary>Those of the part that is being frozen.</summary>
    internal List<CampaignProblem> Problems { get; } = [];

    /// <inheritdoc cref="Problems"/>
    internal List<string> Warnings { get; } = [];

    internal CallWriter Calls { get; }

    /// <summary>The first step whose kept result the program has asked for.</summary>
    internal string? KeptRead { get; private set; }

    /// <summary>The joins of the maps that no step has read whole so far.</summary>
    internal Dictionary<string, ActivitySpec> UnusedJoins { get; } = new(StringComparer.Ordinal);

    /// <summary>The files that have been hashed, with the time of their last change then.</summary>
    internal Dictionary<string, (LocalFile File, DateTime Changed)> Hashed { get; } = new(StringComparer.Ordinal);

    /// <summary>The entries of the profile and the names of <c>--rerun</c> that have matched a step.</summary>
    internal HashSet<string> Matched { get; } = new(StringComparer.Ordinal);

    /// <summary>Freezes the steps that were added since the last part. They cannot be changed afterwards.</summary>
    /// <exception cref="SwarmException">They are invalid, or a file cannot be read.</exception>
    internal async Task<FrozenCampaign> FreezeAsync(SwarmClient? client)
    {
        Warnings.Clear();
        Calls.BeginPart();
        string settings = $"{_campaign.Priority} {_campaign.StaysAtSite} {_campaign.KeptAtSite.Count} "
            + $"{_campaign.Resumes} {_campaign.Annotations.Changes} {_campaign.StopAfterFailures}";
        if (Graph is not null && settings != _settings)
        {
            Problems.Add(new(null, "a setting of the campaign has changed", "make it before the first await"));
        }

        FrozenCampaign part =
            await new CampaignFreezer(_campaign, client, this).FreezeAsync(default).ConfigureAwait(false);
        (Graph, _settings) = (part.Graph, settings);
        _campaign.MarkSent();
        return part;
    }

    /// <summary>The same on the program's thread, which must not change the steps or their files meanwhile.</summary>
#pragma warning disable VSTHRD002 // Nothing in it needs that thread.
    internal FrozenCampaign Freeze(SwarmClient client) => FreezeAsync(client).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    /// <summary>Forgets the steps that were refused, so that later ones can be frozen.</summary>
    internal void Discard()
    {
        Problems.Clear();
        _campaign.MarkSent();
    }

    /// <summary>Notes that the program reads the values or files of some activities.</summary>
    internal void NoteRead(IEnumerable<string> activities) =>
        KeptRead ??= activities.FirstOrDefault(name => KeptData.IsKept(Graph!, new DataRef.Output(name, "")));

    /// <summary>The campaign with a further part.</summary>
    /// <exception cref="CampaignInvalidException">That is invalid.</exception>
    internal CampaignGraph Grow(ActivitySpec[] activities, CarriedFile[] files)
    {
        CarriedFile[] added = [.. files.Where(file => !Graph!.FilesAt(file.Path).Contains(file))];
        IEnumerable<string> read = activities.SelectMany(one => one.Inputs).Select(input => input.Ref)
            .OfType<DataRef.Relative>().Select(bundled => bundled.Path).Where(path => !GeneratedFiles.Is(path));
        string? changed = added.Select(file => file.Path).FirstOrDefault(path => Graph!.FilesAt(path).Any())
            ?? read.Distinct().FirstOrDefault(path => Graph!.FilesAt(path).Except(files).Any());
        return changed is not null
            ? throw new CampaignInvalidException(
                [new(null, Appender.HasChanged(UserFiles.PathOf(changed) ?? changed), Appender.VersionRemedy)])
            : Appender.Grow(Graph!, new(Id, ++_parts, 0) { Activities = activities, Files = added }, isSigned: true);
    }

    /// <summary>Gives steps the hashes by which a replay knows them.</summary>
    /// <param name="activities">The steps.</param>
    /// <param name="files">The files that they read, apart from generated ones, whose names are their hashes.</param>
    internal static ActivitySpec[] Declare(ActivitySpec[] activities, CarriedFile[] files)
    {
        ILookup<string, CarriedFile> below = files.Where(file => !GeneratedFiles.Is(file.Path))
            .SelectMany(file => RefPath.WithFolders(file.Path), (file, folder) => (file, folder))
            .ToLookup(one => one.folder, one => one.file, StringComparer.Ordinal);
        return Array.ConvertAll(activities, activity =>
        {
            using DigestBuilder digest = new();
            digest.Append(CampaignBytes.Encode(EssenceOf(activity)));
            foreach (CarriedFile file in activity.WithBodies().SelectMany(one => one.Inputs).Select(input => input.Ref)
                .OfType<DataRef.Relative>().SelectMany(bundled => below[BodyCheck.BundledFor(bundled).Path]))
            {
                digest.Append(Encoding.UTF8.GetBytes($"{file.Path}\0{file.Digest}"));
            }

            long hash = BinaryPrimitives.ReadInt64LittleEndian(digest.Finish().ToArray());
            return activity with { Declaration = hash | 1 };
        });
    }

    /// <summary>The warnings about the options that have matched no step by the program's end.</summary>
    internal IEnumerable<string> UnusedOptions() =>
        _campaign.Launch.Pipeline.Rerun.Where(step => !Matched.Contains(step))
            .Select(step => $"--rerun names '{Printable.Of(step, 60)}', but the program has added no such step")
            .Concat(_campaign.Launch.Pipeline.Profile.Where(entry => !Matched.Contains(entry.Pattern))
                .Select(ProfileBinder.MatchesNothing));

    // What the program has decided. Limits, an edit that the step's function cannot reach, and a change of a file that
    // it opens in place are no other path.
    private static ActivitySpec EssenceOf(ActivitySpec activity)
    {
        CallKey? key = CallKey.Of(activity)?.WithoutOutside();
        ActivitySpec rest = key is null ? activity : CallKey.RestOf(activity);
        return rest with
        {
            Arguments = key is null ? activity.Arguments : [key.Values, key.Code],
            Expansion = activity.Expansion is { } block
                ? block with { Body = In(block.Body), Otherwise = In(block.Otherwise) } : null,
            Inputs = [.. rest.Inputs.Where(IsEssential)],
            Resources = Resources.OneCore,
            Retries = 0,
            RetryPolicy = null,
            TimeLimit = null,
            Automatic = AutomaticLimits.None,
            InPlaceBytes = 0,
            Lease = null,
            WaitLimit = null,
            ExpectedTime = null,
            Priority = 0,
            IsForced = false,
        };

        // The files of a program in the swarm have other times at each host.
        static bool IsEssential(ActivityInput input) => input.Name != EngineProjects.TimesFile;

        static SubCampaign? In(SubCampaign? body) =>
            body is null ? null : body with { Activities = [.. body.Activities.Select(EssenceOf)] };
    }
}
