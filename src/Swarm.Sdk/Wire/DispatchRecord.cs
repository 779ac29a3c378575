using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Wire;

/// <summary>
/// What the submitting machine remembers of a campaign for resumes and downloads. The swarm does not know the
/// paths of this machine. The records of the user's latest campaigns are kept in the state folder.
/// </summary>
internal sealed record DispatchRecord
{
    private const int MaxRecords = 1000;
    private const int WritesPerListing = 100;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>See <see cref="InputPaths"/>.</summary>
    public IReadOnlyCollection<string> Inputs { get; set; } = [];

    /// <summary>See <see cref="FrozenCampaign.IsPipeline"/>.</summary>
    public bool IsPipeline { get; set; }

    /// <summary>See <see cref="FrozenCampaign.Projects"/>.</summary>
    public Dictionary<string, string> Projects { get; set; } = [];

    /// <summary>The activities that <c>--until</c> left out.</summary>
    public IReadOnlyCollection<string> LeftOut { get; set; } = [];

    /// <summary>See <see cref="FrozenCampaign.PendingPlaces"/>.</summary>
    public IReadOnlyCollection<string> PendingPlaces { get; set; } = [];

    /// <summary>The current folder of the dispatch.</summary>
    public string StartedIn { get; set; } = "";

    /// <summary>The results that release 0.3.0 saved before the campaign completed.</summary>
    public IReadOnlyCollection<SavedFile> Saved { get; set; } = [];

    /// <summary>Those results, by their paths in the tree.</summary>
    internal IEnumerable<OutputFile> SavedFiles => Saved.SelectMany<SavedFile, OutputFile>(
        file => Digest.TryParse(file.Sha256, out Digest digest) ? [new(file.Path, file.SizeBytes, digest, false)] : []);

    // No agent's name starts with a dot.
    private static string Folder => Path.Combine(AgentLocator.Default.StateRoot, ".dispatched");

    /// <summary>The record of a campaign; an empty one if it was dispatched elsewhere.</summary>
    internal static DispatchRecord Read(string campaign)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(FileOf(campaign)), DispatchJson.Default.DispatchRecord)
                ?? new();
        }
        catch (Exception none) when (none is IOException or UnauthorizedAccessException or JsonException)
        {
            return new();
        }
    }

    /// <summary>Whether a campaign is a run of a pipeline that was started in the current folder.</summary>
    internal static bool IsOfThisFolder(string campaign)
    {
        try
        {
            return Read(campaign) is { IsPipeline: true } record && record.StartedIn == Environment.CurrentDirectory;
        }
        catch (IOException)
        {
            // The current folder was removed.
            return false;
        }
    }

    /// <summary>Records a campaign, and forgets the oldest ones.</summary>
    internal static void Write(FrozenCampaign frozen) => Write(frozen.Graph.Id.Text, () => new()
    {
        Inputs = InputPaths.Of(frozen).All,
        IsPipeline = frozen.IsPipeline,
        Projects = frozen.Projects,
        LeftOut = frozen.LeftOut,
        PendingPlaces = frozen.PendingPlaces,
        StartedIn = frozen.IsPipeline ? Environment.CurrentDirectory : "",
    });

    /// <summary>Adds the inputs of a further part of an open campaign, if it has any of this machine.</summary>
    internal static void Extend(FrozenCampaign part)
    {
        if (part.Projects.Count > 0 || part.Files.Any(file => !GeneratedFiles.Is(file.Carried.Path))
            || part.Graph.Latest.SelectMany(one => one.WithBodies()).SelectMany(one => one.Inputs)
                .Any(input => input.Ref is DataRef.Uri { Scheme: "file" or "local" }))
        {
            DispatchRecord before = Read(part.Graph.Id.Text);
            string[] added = [.. InputPaths.Of(part).All.Except(before.Inputs)];
            if (added.Length + part.Projects.Count > 0)
            {
                Write(part.Graph.Id.Text, () => before with
                {
                    Inputs = [.. before.Inputs, .. added],
                    IsPipeline = true,
                    Projects = before.Projects.UnionBy(part.Projects, one => one.Key).ToDictionary(),
                });
            }
        }
    }

    private static void Write(string campaign, Func<DispatchRecord> make)
    {
        try
        {
            CreatePrivate(AgentLocator.Default.StateRoot);
            DirectoryInfo folder = CreatePrivate(Folder);

            // Another download may read the record meanwhile, and must find the inputs in it.
            string part = Path.Combine(Folder, Path.GetRandomFileName());
            File.WriteAllBytes(part, JsonSerializer.SerializeToUtf8Bytes(make(), DispatchJson.Default.DispatchRecord));
            File.Move(part, FileOf(campaign), overwrite: true);

            // A listing reads the status of each file, which takes longer than a short campaign.
            if (Random.Shared.Next(WritesPerListing) == 0 && folder.GetFiles() is { Length: >= 2 * MaxRecords } all)
            {
                Array.ForEach([.. all.OrderBy(one => one.LastWriteTimeUtc).SkipLast(MaxRecords)], old => old.Delete());
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The campaign is accepted, also from a read-only home folder.
        }
    }

    private static string FileOf(string campaign) => Path.Combine(Folder, $"{Path.GetFileName(campaign)}.json");

    /// <summary>Creates a folder that only its owner may enter.</summary>
    internal static DirectoryInfo CreatePrivate(string folder) =>
        OperatingSystem.IsWindows() ? Directory.CreateDirectory(folder) : Directory.CreateDirectory(folder, OwnerOnly);

    /// <summary>A saved result.</summary>
    internal sealed record SavedFile(string Path, long SizeBytes, string Sha256);
}

[JsonSerializable(typeof(DispatchRecord))]
internal sealed partial class DispatchJson : JsonSerializerContext;
