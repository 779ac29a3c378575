using Swarm.Cli.Campaign;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>A campaign file is started directly only while nothing that it was built from has changed.</summary>
public sealed class CompiledProgramTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("swarm-compiled-").FullName;

    public CompiledProgramTests()
    {
        Directory.CreateDirectory(At("work/Properties"));
        File.WriteAllText(At("work/campaign.cs"), "using Swarm.Sdk;");
        File.WriteAllText(At("campaign.dll"), "compiled");
        Open()!.Remember(At("campaign.dll"));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void An_unchanged_file_is_found_for_the_same_sdk()
    {
        Assert.Equal(At("campaign.dll"), Open()!.Find());
        Assert.Null(Open("another SDK")!.Find());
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

        Assert.Null(Open()?.Find());
    }

    [Fact]
    public void An_edit_that_keeps_the_size_and_time_is_noticed()
    {
        DateTime written = File.GetLastWriteTimeUtc(At("work/campaign.cs"));
        File.WriteAllText(At("work/campaign.cs"), "using Swarm.Sdl;");
        File.SetLastWriteTimeUtc(At("work/campaign.cs"), written);

        Assert.Null(Open()!.Find());
    }

    [Fact]
    public void A_file_with_a_directive_is_left_to_dotnet_run()
    {
        File.WriteAllText(At("work/campaign.cs"), "\uFEFF#:project ../library\r\nusing Swarm.Sdk;");

        Assert.Null(Open());
    }

    private CompiledProgram? Open(string sdk = "SDK") =>
        CompiledProgram.Of(At("work/campaign.cs"), At("records"), [sdk]);

    private string At(string path) => Path.Combine(_root, path);
}
