using Swarm.Formats.Pegasus;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>A temporary folder in which a test writes a Pegasus workflow and imports it.</summary>
internal sealed class WorkflowFolder : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-pegasus-");

    /// <summary>Starts with a catalog that has the installed program <c>tool</c>.</summary>
    internal WorkflowFolder() => Write(
        "transformations.yml",
        "pegasus: '5.0'\ntransformations: [{name: tool, sites: [{name: condorpool, pfn: /bin/tool}]}]");

    internal PegasusOptions Options { get; set; } = new();

    internal bool ShowsAllWarnings { get; set; } = true;

    /// <summary>The importer of the last import.</summary>
    internal PegasusImporter Importer { get; private set; } = null!;

    internal Dictionary<string, string> Variables { get; } = [];

    /// <summary>The warnings of the last import, without the folder.</summary>
    internal string[] Warnings { get; private set; } = [];

    internal string PathOf(string name) => Path.Combine(_folder.FullName, name);

    internal string Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    /// <summary>Writes a workflow whose given text starts on line 3.</summary>
    internal string WriteWorkflow(string body, string name = "workflow.yml") =>
        Write(name, $"pegasus: 5.0.4\nname: test\n{body}\n");

    internal CampaignGraph Import(string body) => ImportFile(WriteWorkflow(body));

    internal CampaignGraph ImportFile(string path)
    {
        PegasusImporter importer = Importer = new(
            Options with { ShowsAllWarnings = ShowsAllWarnings }, name => Variables.GetValueOrDefault(name));
        try
        {
            return importer.Import(path, CampaignId.Parse("test"), CancellationToken.None).Graph;
        }
        finally
        {
            Warnings = [.. importer.Warnings.Select(warning => Shorten(warning.ToString()))];
        }
    }

    /// <summary>Asserts that the import fails with one error for each beginning, in order.</summary>
    internal void AssertErrors(string body, params string[] beginnings) =>
        AssertFileErrors(WriteWorkflow(body), beginnings);

    internal void AssertFileErrors(string path, params string[] beginnings) => AssertBegin(
        [.. Assert.Throws<CampaignInvalidException>(() => ImportFile(path)).Problems.Select(one => Shorten($"{one}"))],
        beginnings);

    /// <summary>Asserts that there is one warning for each beginning, in order.</summary>
    internal void AssertWarnings(params string[] beginnings) => AssertBegin(Warnings, beginnings);

    public void Dispose() => _folder.Delete(recursive: true);

    private static void AssertBegin(string[] messages, string[] beginnings) => Assert.True(
        messages.Length == beginnings.Length
            && messages.Zip(beginnings).All(pair => pair.First.StartsWith(pair.Second, StringComparison.Ordinal)),
        string.Join('\n', messages));

    private string Shorten(string message) => message.Replace(_folder.FullName + "/", "", StringComparison.Ordinal);
}
