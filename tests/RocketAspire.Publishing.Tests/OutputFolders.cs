using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Publishing.Tests;

internal static class OutputFolders
{
    extension(OutputFolder)
    {
        /// <summary>Checks and writes in one step.</summary>
        public static void Renew(string path, IReadOnlyList<PublishedFile> files) =>
            new OutputFolder(path, FormerFolder.Open(path), files).Write();
    }
}
