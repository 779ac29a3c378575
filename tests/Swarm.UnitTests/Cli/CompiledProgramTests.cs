using Swarm.Cli.Campaign;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>A campaign file is started directly only while nothing that it was built from has changed.</summary>
public sealed class CompiledProgramTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("swarm-compiled-").FullName;
    private readonly string _built;

    public CompiledProgramTests()
    {
        Directory.CreateDirectory(At("work/Properties"));
        File.WriteAllText(At("work/campaign.cs"), "using Swarm.Sdk;");
        File.WriteAllText(At("campaign.dll"), "compiled");
        _built = Build();
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void An_unchanged_file_is_found_for_the_same_sdk()
    {
        Assert.Equal(At("campaign.dll"), Open().Find());
        Assert.Null(Open("another SDK").Find());
    }

    [Theory]
    [InlineData("work/campaign.cs")]
    [InlineData("campaign.dll")]
    [InlineData("Directory.Build.props")]
    [InlineData("work/global.json")]
    [InlineData("work/campaign.run.json")]
    [InlineData("work/Properties/launchSettings.json")]
    public void A_change_of_an_input_or_of_the_program_is_noticed(string file)
    {
        File.AppendAllText(At(file), " ");

        Assert.Null(Open().Find());
    }

    [Fact]
    public void An_edit_that_keeps_the_size_and_time_is_noticed()
    {
        DateTime written = File.GetLastWriteTimeUtc(At("work/campaign.cs"));
        File.WriteAllText(At("work/campaign.cs"), "using Swarm.Sdl;");
        File.SetLastWriteTimeUtc(At("work/campaign.cs"), written);

        Assert.Null(Open().Find());
    }

    [Fact]
    public void A_file_with_a_directive_is_left_to_dotnet_run()
    {
        File.WriteAllText(At("work/campaign.cs"), "\uFEFF#:project ../library\r\nusing Swarm.Sdk;");
        string id = Build();

        Assert.Null(Open().Find());
        Assert.Equal(id, Open().BeginBuild());
    }

    [Fact]
    public void Only_an_edit_that_dotnet_run_would_miss_gets_a_new_build_id()
    {
        Write("work/campaign.cs", "// edited", TimeProvider.System.GetUtcNow().UtcDateTime.AddHours(1));
        Assert.Equal(_built, Build());

        Write("work/campaign.cs", "using Swarm.Sdk;", DateTime.UnixEpoch);
        Assert.NotEqual(_built, Build());
    }

    [Theory]
    [InlineData("lib/a.cs", "work/lib/a.cs")]
    [InlineData("lib/a.cs", "work/b.cs")]
    [InlineData("lib/*.cs", "work/lib/new.cs")]
    [InlineData("**/*.cs", "work/lib/a.cs")]
    public void An_include_counts_by_its_content(string pattern, string changed)
    {
        Directory.CreateDirectory(At("work/lib"));
        Write("work/campaign.cs", $"#:include {pattern}\n", DateTime.UnixEpoch);
        Write("work/lib/a.cs", "#:include ../b.cs\n", DateTime.UnixEpoch);
        Write("work/b.cs", "#:include lib/a.cs\n", DateTime.UnixEpoch);
        string id = Build();
        Assert.Equal(id, Build());

        Write(changed, "// restored", DateTime.UnixEpoch);

        Assert.NotEqual(id, Build());
    }

    [Fact]
    public void A_program_whose_source_was_edited_during_the_build_is_not_trusted()
    {
        Write("work/campaign.cs", "// one", DateTime.UnixEpoch);
        CompiledProgram program = Open();
        string id = program.BeginBuild();
        Write("work/campaign.cs", "// two", DateTime.UnixEpoch);
        program.Remember(At("campaign.dll"));
        Write("work/campaign.cs", "// one", DateTime.UnixEpoch);

        Assert.Null(Open().Find());
        Assert.NotEqual(id, Open().BeginBuild());
    }

    private string Build()
    {
        CompiledProgram program = Open();
        string id = program.BeginBuild();
        program.Remember(At("campaign.dll"));
        return id;
    }

    private void Write(string path, string text, DateTime written)
    {
        File.WriteAllText(At(path), text);
        File.SetLastWriteTimeUtc(At(path), written);
    }

    private CompiledProgram Open(string sdk = "SDK") => new(At("work/campaign.cs"), At("records"), [sdk]);

    private string At(string path) => Path.Combine(_root, path);
}
