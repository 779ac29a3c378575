using Swarm.Agent.Configuration;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>Images that podman cannot load at the first try.</summary>
[Trait("Tier", "Full")]
public sealed class ImageLoadTests : EnvironmentTestBase
{
    // The files belong to another user than root, and one is named like the index of an archive.
    private const string ForeignRoot = PrivatePodman.SmallImage + """

        echo '{}' > r/manifest.json; tar --owner=1234 --group=1234 -C r -cf image.tar .
        """;

    private const string Saved = """

        mv image.tar root.tar; skopeo copy --quiet tarball:root.tar docker-archive:image.tar:localhost/foreign:1
        """;

    [RequiresTool("podman", "runc", "skopeo", "unshare")]
    public async Task Without_subordinate_ids_an_image_with_files_of_other_users_is_loaded()
    {
        // A user namespace with one id is what rootless podman has without /etc/subuid.
        ExecutionOptions options = PrivatePodman.OptionsIn(Folder);
        string podman = Folder.Write(
            "bin/podman",
            """
            #!/bin/sh
            case " $* " in *" load "* | *" import "*)
              exec unshare --map-root-user --mount env _CONTAINERS_USERNS_CONFIGURED=done podman "$@" ;;
            esac
            exec podman "$@"
            """,
            executable: true);
        TestSite site = Net.Add(
            "alpha", options with { Containers = [podman, .. options.Containers.Skip(1), "--storage-driver", "vfs"] });

        foreach (string script in (string[])[ForeignRoot, ForeignRoot + Saved])
        {
            string name = $"{script.Length}.tar";
            await PrivatePodman.MakeAsync(Folder, script, Path.Combine(site.Root, name));

            Assert.Matches(@"^\S+ 1 0 0 ", await RunAsync(site, InImage(name, "ls -ln /bin/sh > x")));
        }
    }

    [RequiresTool("podman", "runc", "skopeo")]
    public async Task An_archive_that_cannot_be_loaded_is_not_taken_for_a_root_file_system()
    {
        const string WithoutLayer = """

            mkdir a; tar -C a -xf image.tar; rm -f a/*.tar a/*/layer.tar; tar -C a -cf image.tar .
            """;
        TestSite site = Net.Add("alpha", PrivatePodman.OptionsIn(Folder));
        await PrivatePodman.MakeAsync(Folder, ForeignRoot + Saved + WithoutLayer, Path.Combine(site.Root, "a.tar"));
        site.Write("text.tar", "no archive");

        ActivityOutcome.Failed damaged = await site.Fail(Orders.Single(InImage("a.tar", "true > x")));
        ActivityOutcome.Failed text = await site.Fail(Orders.Single(InImage("text.tar", "true > x")));

        Assert.Equal(ErrorCode.CannotStart, damaged.Code);
        Assert.Matches("podman cannot load its image: docker-archive: .*layer", damaged.Message);
        Assert.Contains("it is not a complete archive", text.Message, StringComparison.Ordinal);
    }

    private static ActivitySpec InImage(string file, string line) =>
        Line("shell", line, ("container", $"alpha://{file}")).Reads($"alpha://{file}");
}
