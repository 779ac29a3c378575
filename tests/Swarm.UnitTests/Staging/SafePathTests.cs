using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Platform;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Staging;

public sealed class SafePathTests
{
    private static readonly string[] s_pieces =
        ["..", ".", "", "a", "/", "//", "b", "\0", "\n", "...", "..a", "\\", "é"];

    [Fact]
    public void An_accepted_path_is_normalized_and_stays_below_the_root()
    {
        Gen<string> paths = Gen.Elements(s_pieces).ListOf().Select(string.Concat);
        Check.QuickThrowOnFailure(Prop.ForAll(paths.ToArbitrary(), path =>
        {
            try
            {
                SafePath.Check(path);
            }
            catch (SwarmException refused)
            {
                return refused.Code == ErrorCode.BadReference;
            }

            return Path.GetFullPath(Path.Combine("/base", path)) == "/base/" + path;
        }));
    }
}
