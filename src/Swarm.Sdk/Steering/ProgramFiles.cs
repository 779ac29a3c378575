using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Steering;

/// <summary>Chooses the files of this machine that a program takes along into the swarm.</summary>
internal static class ProgramFiles
{
    /// <summary>The folder in the program's workspace that stands for the root of this machine.</summary>
    internal const string Root = "files";

    // A folder beyond this probably holds data that the program does not need.
    private const int MaxFiles = 1000;
    private const long MaxBytes = 256L << 20;

    /// <summary>The inputs of the program's activity.</summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="first">Its steps before the first await.</param>
    /// <param name="mentions">What its later steps may name.</param>
    /// <exception cref="SwarmException">
    /// Its folder is too large or cannot be read, or a named file is missing.
    /// </exception>
    internal static IEnumerable<Input> Of(Campaign campaign, FrozenCampaign first, ProgramMentions mentions)
    {
        string folder = Path.GetFullPath(CampaignFolder.Of(campaign.File).Resolve("."));
        IEnumerable<string> ofProfile = campaign.Launch.Pipeline.Profile
            .SelectMany(entry => (entry.Conda ?? []).Append(entry.Container ?? "")).Select(UserFiles.PathOf)
            .OfType<string>();
        string[] named =
        [
            // A parameter may name the folder of the results, and a function's file may be at an agent's path.
            .. (UserFiles.Named?.Keys ?? []).Concat(campaign.Sheets).Concat(campaign.Parameters?.Files ?? [])
                .Concat(campaign.Launch.Arguments.Where(File.Exists)).Concat(ofProfile)
                .Concat(mentions.Files.Select(path => UserFiles.FullPathOf(path, Environment.CurrentDirectory)))
                .Select(path => Path.GetFullPath(path))
                .Where(path => Path.Exists(path) && !RefPath.IsWithin(folder, path) && path != "/"
                    && path != campaign.Launch.Results),
            .. first.Files.Where(file => !GeneratedFiles.Is(file.Carried.Path)
                && EmptyFolders.FolderOf(file.Carried.Path) is null).Select(file => Path.GetFullPath(file.FullPath)),
        ];
        HashSet<string> paths =
        [
            .. named,
            .. (campaign.Detached.Files ?? ContentOf(folder, campaign))
                .Select(path => UserFiles.FullPathOf(path, folder)),
        ];
        return paths.Where(path => !RefPath.WithFolders(path).Any(above => above != path && paths.Contains(above)))
            .Order(StringComparer.Ordinal)
            .Select(path => new Input(UserFiles.ProgramFolder + path, Root + path).Writable());
    }

    private static IEnumerable<string> ContentOf(string folder, Campaign campaign)
    {
        const string Remedy = "Name what the program and its later steps need, as in "
            + "c.Detached = new() { Files = [\"fit.py\", \"tables\"] }, or move the campaign file into a folder of "
            + "its own.";
        try
        {
            string[] builds =
                campaign.Launch.ProgramFile.EndsWith(".csproj", StringComparison.Ordinal) ? ["bin", "obj"] : [];
            ProjectFolder content = new(folder, campaign, builds, MaxFiles);
            return content.Size is { Files: <= MaxFiles, Bytes: <= MaxBytes }
                ? content.Inputs.Select(input => input.Name!).Where(name => Path.Exists(Path.Combine(folder, name)))
                : throw new SwarmException(
                    ErrorCode.CampaignInvalid,
                    $"The program would take its folder '{Printable.Of(folder, 300)}' along, which has more than "
                    + $"{MaxFiles} files or {MaxBytes >> 20} MiB. {Remedy}");
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"The program's folder cannot be read: {unreadable.Message} {Remedy}",
                unreadable);
        }
    }
}
