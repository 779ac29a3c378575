using Swarm.Cli.Compilation;
using Swarm.Cli.Output;

namespace Swarm.Cli.Campaign;

/// <summary>
/// The copy of the SDK in a starter campaign's folder, which editors and <c>dotnet build</c> compile against.
/// </summary>
/// <remarks>
/// A copy needs no package feed and no path of this machine, so the folder still builds after the tool was upgraded or
/// removed, and on another machine.
/// </remarks>
internal static class EditorSdk
{
    /// <summary>The file that refers to the copy. A folder whose file does so wants the copy kept current.</summary>
    internal const string PropsFile = "Directory.Build.props";

    private const string Folder = ".swarm/sdk";
    private const string StampFile = "version";
    private const string Sdk = "Swarm.Sdk";

    private static readonly string[] s_imports = ["editor.targets", "framework.targets", "reference.targets"];

    private static string Stamp => AssemblyFile.BuildOf(Sdk);

    /// <summary>Updates the copy beside a campaign file if it is missing or of another version.</summary>
    internal static void RefreshBeside(string campaignFile, Terminal terminal)
    {
        string folder = Path.GetDirectoryName(campaignFile)!;
        string props = Path.Combine(folder, PropsFile);
        string stamp = Path.Combine(folder, Folder, StampFile);
        try
        {
            if (File.Exists(props) && File.ReadAllText(props).Contains(Folder, StringComparison.Ordinal)
                && !(File.Exists(stamp) && File.ReadAllText(stamp) == Stamp))
            {
                CopyTo(folder);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            terminal.WriteMessage(
                $"Note: the editor's copy of the SDK in '{Folder}' was not updated: {refused.Message}");
        }
    }

    /// <summary>Writes the copy into a campaign's folder.</summary>
    internal static void CopyTo(string campaignFolder)
    {
        string target = Directory.CreateDirectory(Path.Combine(campaignFolder, Folder)).FullName;
        HashSet<string> assemblies = [];
        AddWithReferences(Sdk, assemblies);
        IEnumerable<string> files = assemblies
            .Concat(assemblies.Select(path => Path.ChangeExtension(path, ".xml")).Where(File.Exists))
            .Concat(s_imports.Select(file => Path.Combine(SdkReference.Folder, file)))
            .Append(SdkReference.TargetsFile);
        foreach (string file in files)
        {
            // Replaced by renaming: an editor or another run may be reading it.
            string copy = Path.Combine(target, Path.GetFileName(file));
            string draft = $"{copy}.{Path.GetRandomFileName()}";
            try
            {
                File.Copy(file, draft);
                File.Move(draft, copy, overwrite: true);
            }
            finally
            {
                File.Delete(draft);
            }
        }

        File.WriteAllText(Path.Combine(target, StampFile), Stamp);
    }

    // The shared frameworks are left out, also where a self-contained installation has them in the same folder.
    private static void AddWithReferences(string assembly, HashSet<string> paths)
    {
        if (paths.Add(Path.Combine(SdkReference.Folder, $"{assembly}.dll")))
        {
            foreach (string reference in AssemblyFile.ReferencesOf(assembly).Where(name => !IsFramework(name)))
            {
                AddWithReferences(reference, paths);
            }
        }
    }

    private static bool IsFramework(string name) =>
        name.Split('.')[0] is "System" or "Microsoft" or "netstandard" or "mscorlib";
}
