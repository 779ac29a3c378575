using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary><c>swarm campaign new</c>. The end-to-end tests build and run what it writes.</summary>
public sealed class NewCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-new-").FullName;
    private readonly CliRunner _swarm = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("study", "study")]
    [InlineData("deep/er/My_study-1.2/", "My_study-1.2")]
    [InlineData("größe", "größe")]
    public async Task The_last_segment_names_the_campaign_and_no_file_names_this_machine(string path, string name)
    {
        Assert.Equal(0, await _swarm.RunAsync("campaign", "new", In(path), "-o", "quiet"));

        Assert.Contains($"new Campaign(\"{name}\")", File.ReadAllText(_swarm.Output.Trim()));
        Assert.All(Directory.GetFiles(In(path)), file =>
        {
            Assert.DoesNotContain(_folder, File.ReadAllText(file));
            Assert.DoesNotContain(AppContext.BaseDirectory, File.ReadAllText(file));
        });
    }

    [Theory]
    [InlineData("my study", "such as 'my-study'")]
    [InlineData("a\"b", "such as 'my-study'")]
    [InlineData(".hidden", "beginning with a letter or digit")]
    [InlineData("..", "beginning with a letter or digit")]
    [InlineData("study.cs", "Leave out '.cs'")]
    [InlineData("x1234567890123456789012345678901234567890123456789012345678901234", "1 to 64")]
    public async Task A_bad_name_is_refused_with_the_rule(string name, string message)
    {
        Assert.Equal(2, await _swarm.RunAsync("campaign", "new", In(name)));

        Assert.Contains(message, _swarm.Error);
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    [Fact]
    public async Task An_empty_folder_is_used_and_nothing_else_is_touched()
    {
        Directory.CreateDirectory(In("study"));
        Assert.Equal(0, await _swarm.RunAsync("campaign", "new", In("study")));
        File.WriteAllText(In("study/campaign.cs"), "my work");
        File.WriteAllText(In("notes"), "my notes");

        Assert.Equal(2, await _swarm.RunAsync("campaign", "new", In("study")));
        Assert.Equal(2, await _swarm.RunAsync("campaign", "new", In("notes")));
        Assert.Equal(74, await _swarm.RunAsync("campaign", "new", In("notes/study")));

        Assert.Contains("exists already", _swarm.Error);
        Assert.Contains("Choose a folder that you can write to", _swarm.Error);
        Assert.Equal(
            ("my work", "my notes"), (File.ReadAllText(In("study/campaign.cs")), File.ReadAllText(In("notes"))));
    }

    [Fact]
    public async Task A_folder_with_files_keeps_them_and_names_the_campaign()
    {
        Directory.CreateDirectory(In("_My data"));
        File.WriteAllText(In("_My data/reads.fq"), "reads");
        File.WriteAllText(In("_My data/.gitignore"), "*.fq");

        Assert.Equal(0, await _swarm.RunAsync("campaign", "new", In("_My data/.")));

        Assert.Contains("new Campaign(\"My-data\")", File.ReadAllText(In("_My data/campaign.cs")));
        Assert.Equal(
            [".gitignore", ".swarm", "Directory.Build.props", "campaign.cs", "campaign.csproj", "reads.fq"],
            EntriesOf("_My data"));
        Assert.Equal("*.fq", File.ReadAllText(In("_My data/.gitignore")));
        Assert.Contains("Left '.gitignore' as it is. Add .swarm/", _swarm.Error);
    }

    [Theory]
    [InlineData("Directory.Build.props", "Directory.Build.props")]
    [InlineData("campaign.csproj", "campaign.csproj")]
    [InlineData("tool/tool.csproj", "tool/tool.csproj")]
    [InlineData(".swarm/content", ".swarm")]
    public async Task Beside_another_project_only_the_campaign_is_written(string file, string named)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(In($"study/{file}"))!);
        File.WriteAllText(In($"study/{file}"), "mine");

        Assert.Equal(0, await _swarm.RunAsync("campaign", "new", In("study")));

        Assert.Equal(new[] { file.Split('/')[0], "campaign.cs" }.Order(StringComparer.Ordinal), EntriesOf("study"));
        Assert.Equal("mine", File.ReadAllText(In($"study/{file}")));
        Assert.Contains($"Left '{named}' as it is, and wrote no project", _swarm.Error);
    }

    [Fact]
    public async Task Naming_the_folder_instead_of_its_file_gives_the_file()
    {
        await _swarm.RunAsync("campaign", "new", In("study"));

        Assert.Equal(2, await _swarm.RunAsync("campaign", "run", In("study")));
        Assert.Contains($"Name the campaign file in it: '{In("study/campaign.cs")}'", _swarm.Error);
    }

    [Fact]
    public async Task The_editors_sdk_follows_an_upgrade_and_other_folders_get_none()
    {
        await _swarm.RunAsync("campaign", "new", In("study"));
        File.WriteAllText(In("study/.swarm/sdk/version"), "an earlier one");
        File.WriteAllText(In("study/.swarm/sdk/Swarm.Sdk.dll"), "an earlier one");
        File.WriteAllText(In("Directory.Build.props"), "<Project />");
        Terminal terminal = new(TextWriter.Null, TextWriter.Null, false, false);

        EditorSdk.RefreshBeside(In("study/campaign.cs"), terminal);
        EditorSdk.RefreshBeside(In("campaign.cs"), terminal);

        Assert.Equal(
            File.ReadAllBytes(typeof(Swarm.Sdk.Campaign).Assembly.Location),
            File.ReadAllBytes(In("study/.swarm/sdk/Swarm.Sdk.dll")));
        Assert.False(Directory.Exists(In(".swarm")));
    }

    [Fact]
    public async Task A_build_gets_each_assembly_that_the_sdk_needs()
    {
        await _swarm.RunAsync("campaign", "new", In("study"));

        IEnumerable<string> listed = System.Xml.Linq.XDocument.Load(In("study/.swarm/sdk/reference.targets"))
            .Descendants("_SwarmAssembly").SelectMany(item => item.Attribute("Include")!.Value.Split(';'));

        Assert.Equal(
            Directory.GetFiles(In("study/.swarm/sdk"), "*.dll").Select(Path.GetFileNameWithoutExtension).Order(),
            listed.Order());
    }

    private IEnumerable<string> EntriesOf(string folder) =>
        new DirectoryInfo(In(folder)).GetFileSystemInfos().Select(one => one.Name).Order(StringComparer.Ordinal);

    private string In(string path) => Path.Combine(_folder, path);
}
